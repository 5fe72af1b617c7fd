// Moves one state out of or into the stream, one request at a time. Both kinds of transfer go on
// where they were after a lost connection.
#pragma once

#include "fleet/protocol/head.hpp"
#include "fleet/protocol/ports.hpp"

#include <optional>
#include <string>

namespace durability::fleet {

// Reports a long transfer: at most once a second, and once for each tenth.
class Progress {
  public:
    void note(Reporter& reporter,
              std::string_view direction,
              const Entry& entry,
              std::uint64_t done,
              MonoTime now);

  private:
    std::optional<MonoTime> time_;
    std::uint64_t done_{0};
};

class Download {
  public:
    Download(std::string member, Entry entry)
        : member_(std::move(member)), entry_(std::move(entry)) {}

    [[nodiscard]] const Entry& entry() const { return entry_; }
    // The file has the entry's hash.
    [[nodiscard]] bool is_whole() const { return file_.size() == entry_.size; }
    [[nodiscard]] const Buffer& file() const { return file_; }
    [[nodiscard]] Buffer take_file() && { return std::move(file_); }
    [[nodiscard]] std::size_t next_size() const;

    // Fetches the next part, if any. Errors beside those of the stream: corrupt (the part is
    // missing, or the file has another hash and is fetched anew).
    Status step(Stream& stream, Reporter& reporter, MonoTime now);

  private:
    std::string member_;
    Entry entry_;
    Buffer file_;
    Progress progress_;
};

// The download that runs, and the largest one that failed. That one is continued, so that a state
// which the daemon refuses does not cross the link at every attempt.
class Downloads {
  public:
    [[nodiscard]] Download* current() { return current_ ? &*current_ : nullptr; }
    void begin(std::string_view member, const Entry& entry);
    void end() { current_.reset(); }
    void set_aside();

  private:
    std::optional<Download> current_;
    std::optional<Download> aside_;
};

// Writes the parts, and then checks that the stream still has each of them: a server may have
// restarted meanwhile without what it had acknowledged.
class Upload {
  public:
    Upload(std::string member, Entry entry, Buffer file)
        : member_(std::move(member)), entry_(std::move(entry)), file_(std::move(file)) {}

    // Has the parts' sequence numbers once is_whole().
    [[nodiscard]] const Entry& entry() const { return entry_; }
    [[nodiscard]] bool is_whole() const { return checked_ == entry_.parts(); }
    // The bytes that the next step sends.
    [[nodiscard]] std::size_t next_size() const;

    // Errors beside those of the stream: corrupt (a part was lost or overwritten).
    Status step(Stream& stream, Reporter& reporter, MonoTime now);

  private:
    std::string member_;
    Entry entry_;
    Buffer file_;
    std::size_t written_{0};
    std::size_t checked_{0};
    Progress progress_;
};

// Whether the stream holds the part that was written for `entry`; true if the server does not say.
[[nodiscard]] Result<bool> has_part(Stream& stream,
                                    std::string_view member,
                                    const Entry& entry,
                                    std::size_t part);

}  // namespace durability::fleet
