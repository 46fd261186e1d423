/// @file Stores and drops models with ordinary statements, and checks who may call them.
#pragma once

#include <phantomdb/sql/models/functions.hpp>
#include <phantomdb/sql/models/prediction.hpp>

namespace phantomdb::sql {

namespace {

exec::model_tables model_tables_of(name_context& session) {
    return find_model_tables(session.catalog(), session.database);
}

shared_model model_of_routine(session_context& session, schema::routine_descriptor const& routine) {
    shared_model model = find_model(model_tables_of(session), session.transaction()->view(), routine.body);
    if (model->language() == routine.language) return model;
    throw error(errc::wrong_object_type,
                "model \"" + routine.body + "\" needs LANGUAGE " + std::string(model->language()));
}

void create_model_tables(session_core& session) {
    if (model_tables_of(session).names) return;
    if (session.catalog().find_schema(session.database, model_schema) != nullptr)
        throw error(errc::object_not_in_prerequisite_state,
                    "schema \"_phantom_models\" does not have a superuser's tables of models")
            .with_hint("Rename or drop the schema.");
    session.run_block(R"(declare
        grantee text;
        begin
        create schema _phantom_models;
        create table _phantom_models.models (name pg_catalog.text collate pg_catalog."C" primary key, sha256 pg_catalog.bytea not null) using heap;
        create table _phantom_models.files (sha256 pg_catalog.bytea, file pg_catalog.text collate pg_catalog."C", part integer,
            bytes pg_catalog.bytea not null, primary key (sha256, file, part)) using heap;
        -- Default privileges must not let others store a model.
        for grantee in select distinct case a.grantee when 0 then 'public' else a.grantee::regrole::text end
            from pg_class, aclexplode(relacl) a where relnamespace = '_phantom_models'::regnamespace and a.grantee <> relowner
        loop
            execute 'revoke all on all tables in schema _phantom_models from ' || grantee;
        end loop;
        end)",
                      {});
}

}  // namespace

void load_model(session_core& session, std::string_view name, std::string_view path) {
    constexpr std::size_t part_bytes = 1 << 18;
    if (name.empty() || name.size() > 200)
        throw error(errc::invalid_parameter_value, "the name of a model must have 1 to 200 bytes");
    models::model_files const files = models::read_model_files(std::string(path));
    std::string const digest = digest_of(files);
    cached_model(digest, [&] { return models::open_model(files); });
    create_model_tables(session);
    value const key({type_id::bytea}, datum{std::string_view(digest)});
    session.run_block(R"(begin
        lock table _phantom_models.models in exclusive mode;
        insert into _phantom_models.models values ($1, $2) on conflict do nothing;
        if (select sha256 <> $2 from _phantom_models.models where name = $1) then
            raise duplicate_object using message = format('model "%s" already exists with other files', $1),
                hint = 'Load the new version under another name.';
        end if;
        delete from _phantom_models.files where sha256 = $2;
        end)",
                      {value({type_id::text}, datum{name}), key});
    for (auto const& [file, contents] : files) {
        for (std::size_t at = 0; at == 0 || at < contents.size(); at += part_bytes) {
            session.run_block("begin insert into _phantom_models.files values ($1, $2, $3, $4); end",
                              {key, value({type_id::text}, datum{std::string_view(file)}),
                               value({type_id::int4}, datum{static_cast<std::int64_t>(at / part_bytes)}),
                               value({type_id::bytea}, datum{std::string_view(contents).substr(at, part_bytes)})});
        }
    }
}

void drop_model(session_core& session, std::string_view name) {
    if (!model_tables_of(session).names)
        throw error(errc::undefined_object, "model \"" + std::string(name) + "\" does not exist");
    session.run_block(R"(declare
        digest bytea;
        caller regprocedure;
        begin
        lock table _phantom_models.models in exclusive mode;
        delete from _phantom_models.models where name = $1 returning sha256 into digest;
        if not found then raise undefined_object using message = format('model "%s" does not exist', $1); end if;
        select p.oid into caller from pg_proc p join pg_language l on l.oid = prolang where lanname in ('onnx', 'trees') and prosrc = $1;
        if found then
            raise dependent_objects_still_exist using message = format('cannot drop model "%s" because function %s depends on it', $1, caller);
        end if;
        delete from _phantom_models.files where sha256 = digest and digest not in (select sha256 from _phantom_models.models);
        end)",
                      {value({type_id::text}, datum{name})});
}

void check_model_routine(session_context& session, schema::routine_descriptor const& routine, sql_type result) {
    auto const is_plain = [](schema::declared_type const& declared) {
        return declared.pseudo == schema::pseudo_type() && declared.domain == 0;
    };
    bool is_supported = !routine.is_procedure && !routine.returns_set && is_plain(routine.result);
    std::vector<sql_type> inputs;
    for (schema::routine_parameter const& parameter : routine.parameters) {
        is_supported = is_supported && !parameter.is_output() && is_plain(parameter.declared);
        inputs.push_back(parameter.declared.type);
    }
    if (!is_supported)
        throw error(errc::feature_not_supported,
                    "LANGUAGE " + routine.language +
                        " supports only functions that take and return single values of built-in types");
    if (session.settings.raw("check_function_bodies") == "on")
        check_model_signature(*model_of_routine(session, routine), inputs, result);
}

void call_model(session_context& session, schema::routine_descriptor const* routine, arena& memory,
                exec::kernel_arguments const& work) {
    if (!session.transaction()) throw error(errc::feature_not_supported, "a model cannot run outside of a transaction");
    if (routine != nullptr) return predict(model_of_routine(session, *routine), routine->strict, memory, work);
    exec::model_tables const tables = model_tables_of(session);
    if (tables.names &&
        (rights_on(session.catalog(), session.role, guarded_object_of(session.catalog(), *tables.names)) &
         schema::rights::select) == 0)
        throw error(errc::insufficient_privilege, "permission denied to call a model by its name")
            .with_hint("Call a function over the model, or grant SELECT on _phantom_models.models.");
    auto const name = exec::detail::column_reader{work.inputs[0]}.get<nullable_datum>(0);
    if (name.null) throw error(errc::null_value_not_allowed, "the name of a model must not be null");
    predict(find_model(tables, session.transaction()->view(), name.value.t), false, memory, work);
}

}  // namespace phantomdb::sql
