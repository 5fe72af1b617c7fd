#include "fleet/provisioning/revocations.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <sstream>

namespace durability::fleet {

Status Revocations::merge(const std::string& path, std::string_view text) {
    std::istringstream lines{std::string(text)};
    std::size_t number = 1;
    for (std::string line; std::getline(lines, line); ++number) {
        std::string user;
        std::string state;
        std::string rest;
        std::istringstream(line) >> user >> state >> rest;
        if (user.empty() || user.starts_with('#')) continue;
        const auto subject = parse_subject(user);
        if (!subject || subject->generation == 0 || (state != "issued" && state != "unused") ||
            !rest.empty())
            return fail(
                Errc::corrupt,
                fmt::format(
                    "{}:{}: the line is damaged; restore the file from a backup", path, number));
        is_issued_[*subject] |= state == "issued";
    }
    return {};
}

std::string Revocations::text() const {
    std::string text =
        "# Written by durability-fleet(8). Each subject revokes the earlier ones of its name.\n";
    for (const auto& [subject, is_issued] : is_issued_)
        text += fmt::format("{} {}\n", subject.text(), is_issued ? "issued" : "unused");
    return text;
}

Subject Revocations::current(const std::string& name) const {
    auto last = is_issued_.upper_bound({name, INT64_MAX});
    return last != is_issued_.begin() && (--last)->first.name == name ? last->first : Subject{name};
}

std::vector<Subject> Revocations::revoked_subjects(const std::string& name) const {
    std::vector<Subject> subjects{Subject{name}};
    for (const auto& [subject, is_issued] : is_issued_) {
        if (subject.name == name) subjects.push_back(subject);
    }
    subjects.pop_back();
    return subjects;
}

bool Revocations::is_revoked(const std::string& name) const {
    const auto found = is_issued_.find(current(name));
    return found != is_issued_.end() && !found->second;
}

void Revocations::revoke(const std::string& name, std::int64_t now) {
    is_issued_.emplace(Subject{name, std::max(now, current(name).generation + 1)}, false);
}

void Revocations::enroll(const std::string& name) {
    if (is_revoked(name)) is_issued_[current(name)] = true;
}

void Revocations::add_user(const Subject& subject) {
    if (subject.generation != 0) is_issued_.emplace(subject, true);
}

}  // namespace durability::fleet
