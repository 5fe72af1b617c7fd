// The puts in mode `pin`. Each writes its samples unchanged into the file of a pinned version, and
// touches no group.
#pragma once

#include "model/sample_decoder.hpp"
#include "model/state_values.hpp"
#include "store/maintenance/version_saver.hpp"
#include "store/operations/unpin_log.hpp"

#include <map>
#include <memory>

namespace durability::store {

struct PinImportsParts : StoreContext {
    const StoreClock& clock_;
    VersionTable& versions_;
    VersionSaver& saver_;
    UnpinLog& unpins_;
};

class PinImports : private PinImportsParts {
  public:
    explicit PinImports(const PinImportsParts& parts) : PinImportsParts(parts) {}

    [[nodiscard]] bool has(std::uint64_t id) const { return imports_.contains(id); }
    void begin(BeginPut command);
    // These three need has().
    void add(const PutSamples& command, Out& out);
    void commit(const CommitPut& command, Out& out);
    void abort(std::uint64_t id);
    void abort_all();

  private:
    struct Import {
        Import(TopicDescription content, const StoreOptions& options)
            : description(std::move(content)),
              decoder(description, options.limits.sample_size),
              values(options.value_digest) {}

        TopicDescription description;
        SampleDecoder decoder;
        StateValues values;
        Status outcome{};  // BeginPut has no answer, so the next command reports its error
        VersionSummary summary{};
        const StoredVersion* version{nullptr};
        VersionWriter file{};
        Buffer unwritten{};  // encoded samples
        std::uint64_t samples{0};
        std::uint64_t payload_bytes{0};
    };

    [[nodiscard]] Status create_file(Import& pin);
    [[nodiscard]] static Status take_piece(Import& pin, ByteView piece);
    [[nodiscard]] static Status write_piece(Import& pin);
    [[nodiscard]] static Status end_file(Import& pin);

    std::map<std::uint64_t, Import> imports_;  // by the put's id
};

}  // namespace durability::store
