/// @file Implements projections: their paths become a tree, which is walked together with the document.
#pragma once

#include <phantomdb/functions/documents/change.hpp>
#include <phantomdb/functions/documents/expression.hpp>
#include <phantomdb/functions/documents/projection.hpp>
#include <phantomdb/functions/documents/values.hpp>

#include <algorithm>

namespace phantomdb::documents {

namespace {

enum class projection_kind : std::uint8_t { find, project, add_fields };
enum class field_action : std::uint8_t { descend, keep, drop, slice, compute };

/// Returns a number's whole part, limited to 32 bits as in MongoDB.
std::int64_t slice_count(document_view number) {
    arena digits;
    numeric const whole = exact::trunc(number.as_numeric(digits), 0, digits);
    return to_integer(std::clamp(whole, numeric(INT32_MIN), numeric(INT32_MAX)));
}

/// `find` takes `{"$slice": count}` and `{"$slice": [position, count]}`. Any other `$slice` is the expression.
bool is_find_slice(document_view value) {
    maybe_value const operand = value.size() == 1 ? value.find("$slice") : std::nullopt;
    if (!operand) return false;
    if (!operand->is_array()) return operand->is_number();
    return operand->size() == 2 && operand->element(0).is_number() && operand->element(1).is_number();
}

/// An object without flags is a value, not nested fields, if one of its names cannot be a step of a path.
bool has_literal_names(document_view object) {
    bool has_one = false;
    for (std::size_t i = 0; i < object.size(); ++i) {
        if (object.member(i).is_boolean() || object.member(i).is_number()) return false;
        has_one |= object.key(i).empty() || object.key(i).find('.') != std::string_view::npos;
    }
    return has_one;
}

field_action action_of(document_view value, projection_kind kind) {
    if (value.is_object() && value.size() > 0 && !is_operator_call(value))
        return has_literal_names(value) ? field_action::compute : field_action::descend;
    if (kind == projection_kind::add_fields) return field_action::compute;
    if (value.is_boolean() || value.is_number()) return is_truthy(value) ? field_action::keep : field_action::drop;
    return kind == projection_kind::find && is_find_slice(value) ? field_action::slice : field_action::compute;
}

/// Returns whether the fields that the projection does not list are dropped.
bool is_inclusion(document_view fields, bool is_nested = false) {
    bool keeps_id = false;
    for (std::size_t i = 0; i < fields.size(); ++i) {
        field_action const action = action_of(fields.member(i), projection_kind::find);
        if (action == field_action::slice) continue;
        if (action == field_action::descend) {
            if (is_inclusion(fields.member(i), true)) return true;
        } else if (!is_nested && fields.key(i) == "_id") {
            keeps_id = action != field_action::drop;
        } else if (action != field_action::drop) {
            return true;
        }
    }
    if (!keeps_id) return false;
    // A kept or computed `_id` may also stand beside dropped fields.
    auto const drops = [](auto const& self, document_view value) -> bool {
        field_action const action = action_of(value, projection_kind::find);
        for (std::size_t i = 0; action == field_action::descend && i < value.size(); ++i) {
            if (self(self, value.member(i))) return true;
        }
        return action == field_action::drop;
    };
    return !drops(drops, fields);
}

class projection_checker {
public:
    explicit projection_checker(projection_kind kind) : kind_(kind) {}

    void run(document_view fields) {
        if (!fields.is_object()) refuse("fields must be an object of paths, not " + excerpt(fields));
        add_fields(fields, "");
        refuse_overlap({paths_.begin(), paths_.end()});
        if (drops_ && is_inclusion(fields))
            refuse("fields cannot be both kept and dropped", "List those to keep with 1, or those to drop with 0.");
    }

private:
    void add_fields(document_view fields, std::string const& prefix) {
        for (std::size_t i = 0; i < fields.size(); ++i) {
            check_cancelled();
            std::string path = prefix + std::string(fields.key(i));
            check_path(path);
            if (!prefix.empty() && fields.key(i).find('.') != std::string_view::npos)
                refuse("nested field \"" + std::string(fields.key(i)) + "\" cannot contain a dot");
            document_view const value = fields.member(i);
            field_action const action = action_of(value, kind_);
            if (action == field_action::descend) {
                add_fields(value, path + ".");
                continue;
            }
            if (action == field_action::compute) check_expression(value);
            if (action == field_action::compute && kind_ == projection_kind::project && is_find_slice(value))
                refuse("$slice needs an array as its first argument in $project");
            if (action == field_action::slice && value.member(0).is_array() &&
                slice_count(value.member(0).element(1)) <= 0)
                refuse("$slice needs a positive count, not " + excerpt(value.member(0).element(1)));
            drops_ |= action == field_action::drop && path != "_id";
            paths_.push_back(std::move(path));
        }
    }

    projection_kind kind_;
    std::vector<std::string> paths_;
    bool drops_ = false;
};

/// One step of the paths of a projection. It borrows from the projection.
struct projection_node {
    std::string_view name;
    field_action action = field_action::descend;
    document_view operand{};
    bool computes = false;                    ///< This node or one below it has an expression.
    std::vector<projection_node> children{};  ///< They are in the order of jsonb's keys.
    std::optional<maybe_value> value{};       ///< This is the value of the expression, once it was needed.

    auto place_of(std::string_view key) {
        auto const precedes = [](std::string_view a, std::string_view b) { return detail::compare_keys(a, b) < 0; };
        return std::ranges::lower_bound(children, key, precedes, &projection_node::name);
    }

    projection_node* find(std::string_view key) {
        auto const place = place_of(key);
        return place != children.end() && place->name == key ? &*place : nullptr;
    }

    void add(std::string_view path, document_view given, projection_kind kind) {
        if (!path.empty()) {
            auto const [step, rest] = split_path(path);
            projection_node* child = find(step);
            if (child == nullptr) child = &*children.insert(place_of(step), projection_node{step});
            child->add(rest, given, kind);
            computes |= child->computes;
            return;
        }
        action = action_of(given, kind);
        operand = given;
        computes |= action == field_action::compute;
        for (std::size_t i = 0; action == field_action::descend && i < given.size(); ++i)
            add(given.key(i), given.member(i), kind);
    }
};

/// Applies a checked projection to one document.
class projector {
public:
    projector(document_view document, document_view fields, projection_kind kind)
        : document_(document),
          expressions_(document),
          includes_(kind == projection_kind::find && is_inclusion(fields)) {
        root_.children.reserve(fields.size() + 1);
        for (std::size_t i = 0; i < fields.size(); ++i) root_.add(fields.key(i), fields.member(i), kind);
        if (includes_ && root_.find("_id") == nullptr)
            root_.children.insert(root_.place_of("_id"), projection_node{"_id", field_action::keep});
    }

    std::string run() {
        write(document_, root_, true);
        std::string result = out_.take();
        if (root_.computes) check_depth(document_view(result));
        return result;
    }

private:
    bool has_output(document_view value, projection_node const& node) const {
        return !value.is_scalar() || node.computes || !includes_;
    }

    /// As in MongoDB, `$slice` does not reach into an array that is directly inside another one.
    void write(document_view value, projection_node& node, bool slices) {
        check_cancelled();
        if (value.is_object()) return write_object(value, node, slices);
        if (value.is_scalar())
            return node.computes ? write_object(document_view(empty_object), node, slices) : copy(value);
        out_.begin_array();
        for (std::size_t i = 0; i < value.size(); ++i) {
            document_view const element = value.element(i);
            if (has_output(element, node)) write(element, node, slices && !element.is_array());
        }
        out_.end_array();
    }

    void write_object(document_view object, projection_node& node, bool slices) {
        out_.begin_object();
        for (std::size_t i = 0; !includes_ && i < object.size(); ++i) {
            if (node.find(object.key(i)) == nullptr) write_member(object.key(i), object.member(i));
        }
        for (projection_node& child : node.children) {
            maybe_value const member = object.find(child.name);
            if (child.action == field_action::compute) {
                if (!child.value) child.value.emplace(expressions_.evaluate(child.operand));
                write_member(child.name, *child.value);
            } else if (child.action == field_action::descend) {
                if (member ? !has_output(*member, child) : !child.computes) continue;
                out_.key(child.name);
                write(member.value_or(document_view()), child, slices);
            } else if (child.action == field_action::slice && slices && member && member->is_array()) {
                write_member(child.name, document_view(sliced(*member, child.operand.member(0))));
            } else if (child.action != field_action::drop) {
                write_member(child.name, member);
            }
        }
        out_.end_object();
    }

    void write_member(std::string_view key, maybe_value value) {
        if (!value) return;
        out_.key(key);
        copy(*value);
    }

    void copy(document_view value) {
        if (root_.computes) check_computed_size(bytes_ += value.bytes().size());
        out_.value(value);
    }

    static std::string sliced(document_view array, document_view range) {
        std::vector<document_view> const elements = elements_of(array);
        if (range.is_number()) return encode_array(slice_of(elements, slice_count(range)));
        return encode_array(slice_of(elements, slice_count(range.element(0)), slice_count(range.element(1))));
    }

    document_view document_;
    evaluator expressions_;
    bool includes_;
    projection_node root_;
    document_builder out_;
    std::size_t bytes_ = 0;
};

}  // namespace

void check_projection(document_view fields) { projection_checker(projection_kind::find).run(fields); }
void check_project_step(document_view fields) { projection_checker(projection_kind::project).run(fields); }
void check_added_fields(document_view fields) { projection_checker(projection_kind::add_fields).run(fields); }

std::string projected(document_view document, document_view fields) {
    return projector(document, fields, projection_kind::find).run();
}

std::string with_added_fields(document_view document, document_view fields) {
    return projector(document, fields, projection_kind::add_fields).run();
}

}  // namespace phantomdb::documents
