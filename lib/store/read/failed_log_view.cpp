#include "store/read/failed_log_view.hpp"

#include "base/invariant.hpp"

namespace durability::store {
namespace {

class FailedLogView final : public File {
  public:
    explicit FailedLogView(LogFile log) : log_(std::move(log)) {}

    // LogFile::read() stops where the file ends and the pending frames begin.
    Result<std::size_t> read(std::uint64_t offset, std::span<std::uint8_t> out) override {
        std::size_t done = 0;
        while (done < out.size() && offset + done < log_.size()) {
            auto got = log_.read(offset + done, out.subspan(done));
            if (!got) return got;
            if (*got == 0) break;
            done += *got;
        }
        return done;
    }

    Result<std::uint64_t> size() override { return log_.size(); }
    Result<std::uint64_t> next_data(std::uint64_t offset) override { return offset; }
    bool has_name() override { return log_.exists(); }

    Status write(std::uint64_t /*offset*/, ByteView /*bytes*/) override { return read_only(); }
    Status truncate(std::uint64_t /*size*/) override { return read_only(); }
    Status sync() override { return read_only(); }

  private:
    static Status read_only() { return fail(Errc::internal, "a snapshot was to be changed"); }

    LogFile log_;
};

}  // namespace

std::shared_ptr<File> view_of_failed(const LogFile& log) {
    invariant(log.failed(), "a healthy log has all its frames in its file");
    return std::make_shared<FailedLogView>(log);
}

}  // namespace durability::store
