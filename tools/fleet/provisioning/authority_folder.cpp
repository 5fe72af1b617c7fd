#include "fleet/provisioning/authority_folder.hpp"

#include "fleet/pki/credentials.hpp"
#include "fleet/protocol/head.hpp"
#include "fleet/provisioning/server_config.hpp"
#include "fleet/provisioning/system.hpp"

#include "base/advice.hpp"
#include "base/invariant.hpp"
#include "base/regular_file.hpp"
#include "exchange/file_stream.hpp"

#include <fmt/format.h>

#include <cerrno>
#include <sstream>

#include <fcntl.h>
#include <sys/file.h>
#include <unistd.h>

namespace durability::fleet {
namespace {

constexpr const char* authority_key_file = "/etc/durability-fleet/ca.key";
constexpr const char* revocations_file = "/etc/durability-fleet/revocations";
constexpr const char* members_file = "/etc/durability-fleet/members";
constexpr const char* public_revocations_file = "/etc/nats/revocations";

Result<Revocations> merged_with_file(Revocations revocations, const char* path) {
    constexpr std::size_t largest = 64 * 1024 * 1024;
    const auto text = read_regular(path, largest + 1);
    if (!text && text.error().code == Errc::not_found) return revocations;
    if (!text) return tl::unexpected(text.error());
    if (text->size() > largest) return fail(Errc::corrupt, fmt::format("{} is too large", path));
    if (auto merged = revocations.merge(path, *text); !merged)
        return tl::unexpected(merged.error());
    return revocations;
}

}  // namespace

Status AuthorityFolder::open(bool may_create) {
    if (::geteuid() != 0)
        return fail(Errc::permission,
                    format_advice("this command changes the server's files; run it {as_root}"));
    if (auto made = may_create ? make_system_folder(authority_folder, {0700}) : Status{}; !made)
        return made;
    lock_ = UniqueFd(::open(authority_folder, O_RDONLY | O_DIRECTORY | O_CLOEXEC));
    if (!lock_ && errno == ENOENT)
        return fail(
            Errc::not_found,
            format_advice(
                "this computer has no authority; run this where '{fleet} init SERVER' was run"));
    if (!lock_ || ::flock(lock_.get(), LOCK_EX) != 0)
        return exchange::file_error("lock", authority_folder);
    return {};
}

// The certificate is written last. Without it, nothing was signed with the key.
Result<Identity> AuthorityFolder::read_authority() const {
    const auto certificate = read(authority_certificate_file);
    if (!certificate) return tl::unexpected(certificate.error());
    const auto key = read(authority_key_file);
    if (!key) return fail(Errc::configuration, key.error().text());
    const TlsFiles names{
        authority_certificate_file, authority_certificate_file, authority_key_file};
    if (auto usable = check_credentials({*certificate, *certificate, *key}, names); !usable)
        return tl::unexpected(usable.error());
    return Identity{*certificate, *key};
}

Result<MemberTemplates> AuthorityFolder::read_templates() const {
    const auto site = read(site_template_file);
    const auto robot = site ? read(robot_template_file) : site;
    if (robot) return MemberTemplates{*site, *robot};
    return fail(robot.error().code,
                format_advice("{0}; '{fleet} init SERVER' writes it", robot.error().text()));
}

Result<Revocations> AuthorityFolder::read_revocations(std::string_view server_config) const {
    invariant(static_cast<bool>(lock_), "the folder is locked while it is read");
    auto revocations = read_public_revocations();
    if (revocations) revocations = merged_with_file(*revocations, revocations_file);
    if (!revocations) return revocations;
    for (const Subject& user : users_of(server_config))
        revocations->add_user(user);
    return revocations;
}

Result<std::set<std::string>> AuthorityFolder::read_members() const {
    constexpr std::size_t largest = 64 * 1024 * 1024;
    invariant(static_cast<bool>(lock_), "the folder is locked while it is read");
    std::set<std::string> names;
    const auto text = read_whole_file(members_file, largest);
    if (!text && text.error().code == Errc::not_found) return names;
    if (!text) return tl::unexpected(text.error());
    std::istringstream lines(*text);
    std::size_t number = 1;
    for (std::string line; std::getline(lines, line); ++number) {
        std::istringstream words(line.substr(0, line.find('#')));
        for (std::string name; words >> name;) {
            if (!is_member_name(name))
                return fail(Errc::corrupt,
                            fmt::format("{}:{}: that is no member's name", members_file, number));
            names.insert(name);
        }
    }
    return names;
}

Status AuthorityFolder::write_members(std::string_view server_config) const {
    std::set<std::string> names;
    for (const Subject& user : users_of(server_config))
        names.insert(user.name);
    std::string text = "# Written by durability-fleet(8). 'init' admits these on a new server.\n";
    for (const std::string& name : names)
        text += name == site_name ? "" : name + '\n';
    return write(members_file, text);
}

Status AuthorityFolder::write_authority(const Identity& authority) const {
    if (auto written = write(authority_key_file, authority.key); !written) return written;
    return write(authority_certificate_file, authority.certificate);
}

Status AuthorityFolder::write_templates(const MemberTemplates& templates) const {
    if (auto written = write(site_template_file, templates.site); !written) return written;
    return write(robot_template_file, templates.robot);
}

Status AuthorityFolder::write_revocations(const Revocations& revocations) const {
    if (revocations.is_empty()) return {};
    if (auto written = write(revocations_file, revocations.text()); !written) return written;
    return replace_file_durably(public_revocations_file, revocations.text(), {});
}

Result<std::string> AuthorityFolder::read(const char* path) const {
    invariant(static_cast<bool>(lock_), "the folder is locked while it is read");
    return read_whole_file(path, largest_pem_file);
}

Status AuthorityFolder::write(const char* path, const std::string& text) const {
    invariant(static_cast<bool>(lock_), "the folder is locked while it is written");
    return replace_file_durably(path, text, {0600});
}

Result<Revocations> read_public_revocations() {
    return merged_with_file({}, public_revocations_file);
}

}  // namespace durability::fleet
