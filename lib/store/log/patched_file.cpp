#include "store/log/patched_file.hpp"

#include <algorithm>

namespace durability::store {
namespace {

class PatchedFile final : public File {
  public:
    PatchedFile(std::shared_ptr<File> file, std::shared_ptr<const Patch> patch)
        : file_(std::move(file)), patch_(std::move(patch)) {}

    Result<std::size_t> read(std::uint64_t offset, std::span<std::uint8_t> out) override {
        auto got = file_->read(offset, out);
        if (!got) return got;
        for (const PatchPiece& piece : *patch_) {
            const std::uint64_t from = std::max(offset, piece.offset);
            const std::uint64_t to =
                std::min(offset + out.size(), piece.offset + piece.bytes.size());
            if (from >= to) continue;
            std::copy_n(piece.bytes.data() + (from - piece.offset),
                        to - from,
                        out.data() + (from - offset));
            *got = std::max<std::size_t>(*got, to - offset);
        }
        return got;
    }

    Result<std::uint64_t> size() override {
        auto size = file_->size();
        for (const PatchPiece& piece : *patch_) {
            if (size) *size = std::max(*size, piece.offset + piece.bytes.size());
        }
        return size;
    }

    Result<std::uint64_t> next_data(std::uint64_t offset) override {
        return patch_->empty() ? file_->next_data(offset) : offset;
    }

    Status write(std::uint64_t /*offset*/, ByteView /*bytes*/) override { return refuse(); }
    Status truncate(std::uint64_t /*size*/) override { return refuse(); }
    Status sync() override { return refuse(); }
    bool has_name() override { return file_->has_name(); }

  private:
    static Status refuse() { return fail(Errc::internal, "a read-only segment was to be changed"); }

    std::shared_ptr<File> file_;
    std::shared_ptr<const Patch> patch_;
};

}  // namespace

std::shared_ptr<File> with_patch(std::shared_ptr<File> file, std::shared_ptr<const Patch> patch) {
    return std::make_shared<PatchedFile>(std::move(file), std::move(patch));
}

}  // namespace durability::store
