#include "control/visitor.hpp"

#include "base/bytes.hpp"
#include "base/invariant.hpp"

#include <algorithm>
#include <stdexcept>
#include <tuple>
#include <utility>

namespace durability::control {
namespace {

// Like the JSON library's exceptions, this one never leaves Visitor::read().
struct FailedCheck : std::runtime_error {
    using std::runtime_error::runtime_error;
};

}  // namespace

Json Visitor::write(const Visit& visit) {
    Json json = Json::object();
    visit({&json, &json, false});
    return json;
}

Status Visitor::read(const Json& json, const Visit& visit) {
    try {
        visit({&json, nullptr, false});
        return {};
    } catch (const Json::exception& error) {
        return fail(Errc::corrupt, error.what());
    } catch (const FailedCheck& error) {
        return fail(Errc::corrupt, error.what());
    }
}

bool Visitor::has(const char* key) const {
    // value() throws the library's description of the wrong type.
    if (!is_lenient_ && !input_->is_object()) std::ignore = input_->value(key, std::string());
    return input_->contains(key);
}

Visitor Visitor::member(const char* key) const {
    if (is_reading()) return {&input_->at(key), nullptr, is_lenient_};
    Json& added = (*output_)[key];
    return {&added, &added, is_lenient_};
}

void Visitor::name(const char* key, std::string& value) const {
    if (!is_reading()) return put_name(*output_, key, value);
    std::string hex;
    field((std::string(key) + "_hex").c_str(), hex);
    std::string exact = parse_hex(hex).value_or("");
    if (exact.empty()) return field(key, value);
    value = std::move(exact);
}

void Visitor::optional_name(const char* key, std::string& value) const {
    if (is_reading() || !value.empty()) name(key, value);
}

void Visitor::output(const char* key, Json value) const {
    if (!is_reading()) member(key).set(std::move(value));
}

template <class T>
void Visitor::convert(T& value, bool has_its_type) const {
    if (!is_reading()) return set(value);
    if (is_lenient_ && !has_its_type) return;
    // The library would convert it to an integer, which is undefined for a large one.
    check(!input_->is_number_float(), "a number is not an integer");
    input_->get_to(value);
}

void Visitor::scalar(bool& value) const {
    convert(value, input_->is_boolean());
}

void Visitor::scalar(std::int64_t& value) const {
    convert(value, input_->is_number_integer());
}

void Visitor::scalar(std::uint64_t& value) const {
    convert(value, input_->is_number_unsigned());
}

void Visitor::scalar(std::string& value) const {
    convert(value, input_->is_string());
}

std::optional<std::string> Visitor::text(std::string_view written) const {
    std::string value(is_reading() ? "" : written);
    scalar(value);
    if (!is_reading()) return std::nullopt;
    return value;
}

bool Visitor::word_index(std::size_t& index, std::span<const std::string_view> words) const {
    if (!invariant(index < words.size(), "each value has a word")) return false;
    const auto found = text(words[index]);
    if (!found) return true;
    const auto known = std::find(words.begin(), words.end(), *found);
    if (known == words.end()) return false;
    index = static_cast<std::size_t>(known - words.begin());
    return true;
}

std::size_t Visitor::array(std::size_t size) const {
    if (!is_reading()) set(Json::array_t(size));
    check(is_lenient_ || input_->is_array(), "a list is not an array");
    return input_->is_array() ? input_->size() : 0;
}

Visitor Visitor::element(std::size_t index) const {
    return {&input_->at(index), is_reading() ? nullptr : &output_->at(index), is_lenient_};
}

void Visitor::check(bool is_valid, const char* reason) const {
    if (is_reading() && !is_valid) throw FailedCheck(reason);
}

void Visitor::set(Json value) const {
    if (!is_reading()) *output_ = std::move(value);
}

void fields(const Visitor& v, bool& value) {
    v.scalar(value);
}

void fields(const Visitor& v, std::string& value) {
    v.scalar(value);
}

void fields(const Visitor& v, std::chrono::nanoseconds& value) {
    std::int64_t count = value.count();
    v.scalar(count);
    value = std::chrono::nanoseconds(count);
}

}  // namespace durability::control
