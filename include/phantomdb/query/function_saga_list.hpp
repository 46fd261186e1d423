/// @file Defines the list of functions about sagas, in the form of function_system_list.hpp. sql/sagas/functions.ipp answers them.
#pragma once

// clang-format off

#define PHANTOMDB_SAGA_FUNCTIONS(X) \
    X(saga_step, "phantom.saga_step", (text, text), jsonb, stable) \
    X(saga_step_undo, "phantom.saga_step", (text, text, text), jsonb, stable | nonstrict) \
    X(define_saga, "phantom.define_saga", (text, jsonb), void_, volatile_ | nonstrict) \
    X(define_saga_options, "phantom.define_saga", (text, jsonb, jsonb), void_, volatile_ | nonstrict) \
    X(drop_saga, "phantom.drop_saga", (text), void_, volatile_ | nonstrict) \
    X(grant_saga, "phantom.grant_saga", (text, text), void_, volatile_ | nonstrict) \
    X(revoke_saga, "phantom.revoke_saga", (text, text), void_, volatile_ | nonstrict) \
    X(start_saga, "phantom.start_saga", (text, jsonb), text, volatile_ | nonstrict) \
    X(start_saga_key, "phantom.start_saga", (text, jsonb, text), text, volatile_ | nonstrict) \
    X(start_saga_within, "phantom.start_saga", (text, jsonb, text, interval), text, volatile_ | nonstrict) \
    X(wait_saga, "phantom.wait_saga", (text, text), text, volatile_) \
    X(wait_saga_timeout, "phantom.wait_saga", (text, text, interval), text, volatile_) \
    X(saga_progress, "phantom.saga_progress", (text, text), jsonb, volatile_) \
    X(cancel_saga, "phantom.cancel_saga", (text, text), boolean, volatile_) \
    X(retry_saga, "phantom.retry_saga", (text, text), boolean, volatile_) \
    X(skip_undo, "phantom.skip_undo", (text, text), boolean, volatile_) \
    X(forget_saga, "phantom.forget_saga", (text, text), boolean, volatile_) \
    X(forget_saga_force, "phantom.forget_saga", (text, text, boolean), boolean, volatile_)
