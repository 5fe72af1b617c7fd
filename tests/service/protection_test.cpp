// Which protection may serve stored samples, and the key hashes under payload encryption.
#include "types/topic_keys.hpp"

#include "base/md5.hpp"
#include "service/core/topic_access.hpp"
#include "service/replay/replay_sample.hpp"

#include <catch2/catch.hpp>

#include <algorithm>

namespace protection_test {

using namespace durability;
using namespace durability::service;
using enum ProtectionKind;

namespace {

Protection strictest() {
    return {Buffer(32, 1), true, true, true, encrypt, encrypt, encrypt, true};
}

ServedGroup keyed_group(const Protection& recorded, const Protection& current) {
    ServedGroup group;
    group.meta.key.keyed = true;
    group.meta.key.protection = recorded;
    group.protection = current;
    group.types.key_plan = types::plan_keys(group.meta, {"int32"}).value();
    return group;
}

constexpr std::array<std::uint8_t, 8> value_of_7{0, 1, 0, 0, 7, 0, 0, 0};
constexpr KeyHash plain_7{0, 0, 0, 7};

KeyHash hidden_7() {
    return md5(Buffer{0, 0, 0, 7});
}

InstanceKey instance_in(const GroupMeta& meta) {
    return types::key_finder(meta, {"int32"})({}, value_of_7).value_or(InstanceKey{});
}

}  // namespace

TEST_CASE(
    "samples are never served with less protection, or with rights that their writer lacked") {
    const auto serves = [](const Protection& recorded, const Protection& current) {
        return protection_conflict(recorded, current).empty();
    };
    CHECK(serves({}, {}));
    CHECK(serves(strictest(), strictest()));
    CHECK_FALSE(serves(strictest(), {}));
    CHECK_FALSE(serves({}, strictest()));
    for (const auto flag : {&Protection::authenticated_only,
                            &Protection::read_control,
                            &Protection::write_control,
                            &Protection::origin_authentication}) {
        Protection weaker = strictest();
        weaker.*flag = false;
        CHECK_FALSE(serves(strictest(), weaker));
        CHECK(serves(weaker, strictest()) == (flag != &Protection::write_control));
    }
    for (const auto kind : {&Protection::message, &Protection::submessage, &Protection::payload}) {
        Protection weaker = strictest();
        weaker.*kind = sign;
        CHECK_FALSE(serves(strictest(), weaker));
        CHECK(serves(weaker, strictest()));
    }
    Protection foreign = strictest();
    foreign.authorities.back() = 2;
    CHECK_FALSE(serves(strictest(), foreign));
}

TEST_CASE("with encrypted payloads a short key is named by its MD5, and stays the same instance") {
    const InstanceKey hidden = instance_in(keyed_group(strictest(), strictest()).meta);
    const InstanceKey plain = instance_in(keyed_group({}, {}).meta);
    CHECK(hidden.hash == hidden_7());
    CHECK(plain.hash == plain_7);
    CHECK(store::number_of(hidden) == store::number_of(plain));
}

TEST_CASE("a replayed dispose has the key hash that the present protection demands") {
    const bool was_encrypted = GENERATE(false, true);
    const bool is_encrypted = GENERATE(false, true);
    const SampleForm form{GENERATE(false, true), GENERATE(false, true)};
    CAPTURE(was_encrypted, is_encrypted, form.is_from_fastdds, form.is_to_fastdds_3);
    const ServedGroup group = keyed_group(was_encrypted ? strictest() : Protection{},
                                          is_encrypted ? strictest() : Protection{});
    store::ReadSample dispose;
    dispose.retained = true;
    dispose.meta.lifecycle = Lifecycle::dispose;
    dispose.meta.payload_kind = PayloadKind::none;
    dispose.meta.key = instance_in(group.meta);
    dispose.sibling = value_of_7;
    dispose.sibling_kind = PayloadKind::data;
    const Buffer qos = to_replay(dispose, nullptr, group, vendor::eprosima, form).inline_qos;
    const KeyHash wanted = is_encrypted ? hidden_7() : plain_7;
    CHECK(std::search(qos.begin(), qos.end(), wanted.begin(), wanted.end()) != qos.end());
}

}  // namespace protection_test
