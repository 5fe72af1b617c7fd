#!/usr/bin/env python3
"""Writes corpus/wire_message.hex and corpus/parameter_list.hex.

The seeds cover the ids in lib/wire/submessage.hpp and lib/wire/parameter_id.hpp, in the layouts of RTPS 2.5, 9.4 and
9.6. They share no code with the encoders under test. The name of a seed that the decoders must reject begins with
"rejected", which tests/golden/seeds_test.cpp checks.
"""

import struct
from collections.abc import Callable, Iterator
from pathlib import Path

Seeds = Iterator[tuple[str, bytes]]

PREFIX = bytes.fromhex("017faaaabbbbccccdddd0001")
HEADER = b"RTPS\x02\x05\x01\x7f" + PREFIX
READER = bytes.fromhex("00000107")
WRITER = bytes.fromhex("00000102")
ENDPOINTS = READER + WRITER
GUID = PREFIX + WRITER
SAMPLE = b"\x00\x01\x00\x00data"
LARGEST = 2**63 - 1


def padded(value: bytes) -> bytes:
    return value + bytes(-len(value) % 4)


class Encoder:
    """The elements of a message in one byte order."""

    def __init__(self, little_endian: bool) -> None:
        self.little_endian = little_endian
        self.sentinel = self.pack("HH", 1, 0)

    def pack(self, layout: str, *values: int) -> bytes:
        return struct.pack(("<" if self.little_endian else ">") + layout, *values)

    def number(self, value: int) -> bytes:
        return self.pack("iI", value >> 32, value & 0xFFFFFFFF)

    def bitmap(self, bits: int) -> bytes:
        return self.pack("I", bits) + self.pack("I", 0xA0000001) * ((bits + 31) // 32)

    def string(self, text: str) -> bytes:
        return padded(self.pack("I", len(text) + 1) + text.encode() + b"\0")

    def locator(self, kind: int = 1) -> bytes:
        return self.pack("iI", kind, 7410) + bytes(12) + bytes([192, 0, 2, 1])

    def parameter(self, pid: int, value: bytes) -> bytes:
        return self.pack("HH", pid, len(padded(value))) + padded(value)

    def submessage(self, kind: int, flags: int, body: bytes, length: int | None = None) -> bytes:
        octets_to_next_header = self.pack("H", len(body) if length is None else length)
        return bytes([kind, flags | self.little_endian]) + octets_to_next_header + body

    def data(self, flags: int, rest: bytes, number: int = 1, offset: int = 16) -> bytes:
        return self.submessage(0x15, flags, self.pack("HH", 0, offset) + ENDPOINTS + self.number(number) + rest)

    def data_frag(self, flags: int, rest: bytes, first: int = 1, count: int = 1, size: int = 8, total: int = 21,
                  number: int = 1, offset: int = 28) -> bytes:
        fields = self.number(number) + self.pack("IHHI", first, count, size, total)
        return self.submessage(0x16, flags, self.pack("HH", 0, offset) + ENDPOINTS + fields + rest)

    def heartbeat(self, first: int = 1, last: int = 3, flags: int = 0) -> bytes:
        return self.submessage(0x07, flags, ENDPOINTS + self.number(first) + self.number(last) + self.pack("i", 1))

    def heartbeat_frag(self, number: int = 1, last: int = 2) -> bytes:
        return self.submessage(0x13, 0, ENDPOINTS + self.number(number) + self.pack("Ii", last, 1))

    def acknack(self, base: int = 2, bits: int = 3, flags: int = 0) -> bytes:
        return self.submessage(0x06, flags, ENDPOINTS + self.number(base) + self.bitmap(bits) + self.pack("i", 1))

    def nack_frag(self, number: int = 1, base: int = 1, bits: int = 3) -> bytes:
        fragments = self.pack("I", base) + self.bitmap(bits)
        return self.submessage(0x12, 0, ENDPOINTS + self.number(number) + fragments + self.pack("i", 1))

    def gap(self, start: int = 1, base: int = 4, bits: int = 3) -> bytes:
        return self.submessage(0x08, 0, ENDPOINTS + self.number(start) + self.number(base) + self.bitmap(bits))


def submessage_kinds(e: Encoder) -> Seeds:
    """One valid submessage of each kind that has mandatory fields."""
    locators = e.pack("I", 1) + e.locator()
    yield "DATA without payload", e.data(0, b"")
    yield "DATA_FRAG", e.data_frag(0, SAMPLE)
    yield "HEARTBEAT", e.heartbeat()
    yield "HEARTBEAT_FRAG", e.heartbeat_frag()
    yield "ACKNACK", e.acknack()
    yield "NACK_FRAG", e.nack_frag()
    yield "GAP", e.gap()
    yield "INFO_TS", e.submessage(0x09, 0, e.pack("iI", 1800000000, 1 << 31))
    yield "INFO_SRC", e.submessage(0x0C, 0, bytes(4) + HEADER[4:])
    yield "INFO_DST", e.submessage(0x0E, 0, PREFIX)
    yield "INFO_REPLY", e.submessage(0x0F, 0, locators)
    yield "INFO_REPLY with multicast", e.submessage(0x0F, 2, locators * 2)


def data_submessages(e: Encoder) -> Seeds:
    dispose = e.parameter(0x70, GUID) + e.parameter(0x71, b"\0\0\0\1") + e.sentinel
    list_header = bytes([0, 2 | e.little_endian, 0, 0])
    yield "DATA with a sample", e.data(4, SAMPLE)
    yield "DATA with a key and inline QoS", e.data(10, dispose + SAMPLE)
    yield "DATA with only inline QoS", e.data(2, dispose)
    yield "DATA with a parameter list", e.data(4, list_header + e.parameter(0x5A, GUID) + e.sentinel)
    yield "DATA with an unterminated parameter list", e.data(4, list_header + e.parameter(0x5A, GUID))
    yield "DATA with a non-standard payload of one octet", e.data(20, b"x")
    yield "DATA with fields of a later version", e.data(4, bytes(4) + SAMPLE, offset=20)
    yield "DATA with a duplicate in its inline QoS", e.data(2, e.parameter(0x70, GUID) + dispose)
    for encapsulation in (0x00, 0x06, 0x07, 0x08, 0x09, 0x0A, 0x0B, 0xFF):
        yield f"DATA with encapsulation {encapsulation:#04x}", e.data(4, bytes([0, encapsulation, 0, 3]) + bytes(4))
    yield "rejected: DATA with both data and key", e.data(12, SAMPLE)
    yield "rejected: DATA with half an encapsulation header", e.data(4, SAMPLE[:2])
    yield "DATA_FRAG with two fragments and inline QoS", e.data_frag(2, dispose + SAMPLE * 2, count=2)
    yield "DATA_FRAG with the short last fragment of a key", e.data_frag(4, padded(b"short"), first=3)
    yield "DATA_FRAG with a non-standard payload", e.data_frag(8, padded(b"x"), total=1)
    yield "DATA_FRAG at the end of the largest sample", e.data_frag(0, SAMPLE[:7], first=2**29, total=2**32 - 1)
    for field, value in (("first", 0), ("first", 4), ("first", 2**32 - 1), ("count", 0), ("count", 65535), ("size", 0),
                         ("total", 0), ("total", 3)):
        yield f"rejected: DATA_FRAG with {field} {value}", e.data_frag(0, SAMPLE, **{field: value})
    yield "rejected: DATA_FRAG with surplus octets", e.data_frag(0, SAMPLE * 2)
    for name, build in (("DATA", e.data), ("DATA_FRAG", e.data_frag)):
        for number in (0, -1):
            yield f"rejected: {name} with number {number}", build(0, SAMPLE, number=number)
        for offset in (12, 65535):
            yield f"rejected: {name} with octetsToInlineQos {offset}", build(0, SAMPLE, offset=offset)
        yield f"rejected: {name} with unterminated inline QoS", build(2, dispose[:-4])
        yield f"rejected: {name} with an overlong inline parameter", build(2, e.pack("HH", 0x70, 65532) + e.sentinel)


def control_submessages(e: Encoder) -> Seeds:
    yield "HEARTBEAT, final and for liveliness", e.heartbeat(flags=6)
    for first, last in ((1, 0), (0, 0), (2**32, 2**33)):
        yield f"HEARTBEAT from {first} to {last}", e.heartbeat(first, last)
    for first, last in ((0, 1), (5, 3), (-LARGEST - 1, LARGEST)):
        yield f"rejected: HEARTBEAT from {first} to {last}", e.heartbeat(first, last)
    yield "rejected: HEARTBEAT_FRAG with number 0", e.heartbeat_frag(number=0)
    yield "rejected: HEARTBEAT_FRAG with fragment 0", e.heartbeat_frag(last=0)
    yield "ACKNACK, final", e.acknack(bits=0, flags=2)
    yield "ACKNACK, pre-emptive with base 0", e.acknack(base=0, bits=0)
    for name, build_set in (("ACKNACK", e.acknack), ("NACK_FRAG", e.nack_frag), ("GAP", e.gap)):
        for bits in (0, 33, 256):
            yield f"{name} with {bits} bits", build_set(bits=bits)
        yield f"rejected: {name} with 257 bits", build_set(bits=257)
        yield f"rejected: {name} with base 0", build_set(base=0)
        yield f"rejected: {name} whose set overflows", build_set(base=2**32 - 1 if name == "NACK_FRAG" else LARGEST)
    yield "rejected: NACK_FRAG with number 0", e.nack_frag(number=0)
    yield "rejected: GAP that starts at 0", e.gap(start=0)
    yield "rejected: GAP that starts after its base", e.gap(start=5)
    yield "INFO_TS without a timestamp", e.submessage(0x09, 2, b"") + e.heartbeat()
    yield "rejected: INFO_REPLY with too large a count", e.submessage(0x0F, 0, e.pack("I", 2**32 - 1) + e.locator())
    yield "rejected: INFO_REPLY without its multicast list", e.submessage(0x0F, 2, e.pack("I", 0))


def framing(e: Encoder) -> Seeds:
    heartbeat = e.heartbeat()
    yield "empty PAD", e.submessage(0x01, 0, b"") + heartbeat
    for name, kind in (("PAD", 0x01), ("INFO_REPLY_IP4", 0x0D), ("DATA_BATCH", 0x18), ("HEARTBEAT_BATCH", 0x19),
                       ("SEC_BODY", 0x30), ("unknown kind", 0x7F), ("vendor-specific kind", 0x80)):
        yield f"{name}, skipped", e.submessage(kind, 0, bytes(4) + ENDPOINTS) + heartbeat
    yield "DATA_BATCH without a writer id", e.submessage(0x18, 0, bytes(4))
    for name, prefix, postfix in (("SEC", 0x31, 0x32), ("SRTPS", 0x33, 0x34)):
        opened = e.submessage(prefix, 0, bytes(20)) + heartbeat
        yield f"{name}_PREFIX and {name}_POSTFIX", opened + e.submessage(postfix, 0, bytes(20)) + heartbeat
        yield f"{name}_PREFIX and a truncated submessage", opened[:-4]
    yield "length 0 extends to the end", e.submessage(0x07, 0, heartbeat[4:], length=0)
    yield "rejected: length beyond the end", e.submessage(0x07, 0, heartbeat[4:], length=65532)
    yield "rejected: unaligned length before another submessage", e.submessage(0x80, 0, bytes(3)) + heartbeat
    yield "rejected: half a submessage header", heartbeat + heartbeat[:2]


def messages(e: Encoder) -> Seeds:
    kinds = list(submessage_kinds(e))
    yield "every kind in one message", HEADER + b"".join(submessage for _, submessage in kinds)
    for name, submessage in kinds:
        yield name, HEADER + submessage
    if not e.little_endian:
        return
    for name, submessage in kinds:
        body = submessage[4:]
        for size in sorted({4, len(body) - 4}):
            cut = e.submessage(submessage[0], submessage[1], body[:size])
            yield f"rejected: {name} cut to {size} octets", HEADER + cut
    yield "only a header", HEADER
    yield "NDDSPING", HEADER[:8] + b"NDDSPING"
    yield "a later minor version", b"RTPS\x02\xff" + HEADER[6:] + e.heartbeat()
    yield "rejected: truncated header", HEADER[:-1]
    yield "rejected: wrong magic", b"RTPX" + HEADER[4:]
    yield "rejected: major version 3", b"RTPS\x03" + HEADER[5:]


def message_seeds(e: Encoder) -> Seeds:
    yield from messages(e)
    for group in (data_submessages, control_submessages, framing):
        for name, submessages in group(e):
            if e.little_endian or not name.startswith("rejected"):
                yield name, HEADER + submessages


# A name, a parameter id, a valid value, and values that are invalid for other reasons than a missing or surplus word.
Parameters = list[tuple[str, int, bytes, list[bytes]]]


def policies(e: Encoder) -> Parameters:
    def ints(*values: int) -> bytes:
        return e.pack("i" * len(values), *values)

    second, negative = ints(1, 0), ints(-2, 0)
    octets, overlong = ints(3) + b"abc", ints(-1) + b"abc"
    return [
        ("DURABILITY", 0x1D, ints(3), [ints(4)]),
        ("DURABILITY_SERVICE", 0x1E, second + ints(0, 5, 100, 0, -1),
         [negative + ints(0, 5, -1, -1, -1), second + ints(0, 0, -1, -1, -1), second + ints(1, 0, -2, -1, -1)]),
        ("RELIABILITY", 0x1A, ints(2) + second, [ints(0) + second, ints(3) + second]),
        ("HISTORY", 0x40, ints(0, 5), [ints(0, 0), ints(2, 1)]),
        ("RESOURCE_LIMITS", 0x41, ints(100, 0, -1), [ints(1, 1, -2)]),
        ("LIVELINESS", 0x1B, ints(2) + second, [ints(3) + second, ints(0) + negative]),
        ("PRESENTATION", 0x21, ints(2) + b"\1\1", [ints(3) + b"\0\0", ints(0) + b"\2\0"]),
        ("OWNERSHIP", 0x1F, ints(1), [ints(2)]),
        ("OWNERSHIP_STRENGTH", 0x06, ints(7), []),
        ("DESTINATION_ORDER", 0x25, ints(1), [ints(2)]),
        ("TRANSPORT_PRIORITY", 0x49, ints(-3), []),
        ("DEADLINE", 0x23, ints(2**31 - 1, -1), [negative]),
        ("LATENCY_BUDGET", 0x27, second, [negative]),
        ("LIFESPAN", 0x2B, second, [negative]),
        ("TIME_BASED_FILTER", 0x04, second, [negative]),
        ("PARTITION", 0x29, ints(2) + e.string("a") + e.string("robot*"),
         [ints(-1), ints(1, 4) + b"abcd", ints(1, 4) + b"a\0c\0", ints(1, -1), ints(65) + e.string("") * 65,
          ints(1) + e.string("p" * 257)]),
        ("USER_DATA", 0x2C, octets, [overlong]),
        ("GROUP_DATA", 0x2D, octets, [overlong]),
        ("TOPIC_DATA", 0x2E, octets, [overlong]),
        ("DATA_REPRESENTATION", 0x73, ints(2) + e.pack("hh", 2, 0), [ints(-1), ints(17) + bytes(34)]),
        ("TYPE_CONSISTENCY", 0x74, e.pack("H", 1) + bytes([1, 1, 0, 0, 1]),
         [e.pack("H", 2), e.pack("H", 1) + bytes([0, 0, 0, 0, 2])]),
    ]


def inline_parameters(e: Encoder) -> Parameters:
    return [
        ("KEY_HASH", 0x70, GUID, []),
        ("STATUS_INFO", 0x71, b"\0\0\0\3", []),
        ("ORIGINAL_WRITER_INFO", 0x61, GUID + e.number(5), [GUID + e.number(0)]),
        ("DIRECTED_WRITE", 0x57, PREFIX + READER, [e.pack("I", 2) + GUID]),
        ("COHERENT_SET", 0x56, e.number(5), [e.number(LARGEST)]),
        ("GROUP_COHERENT_SET", 0x63, e.number(5), []),
        ("GROUP_SEQ_NUM", 0x64, e.number(6), []),
        ("RELATED_SAMPLE_IDENTITY", 0x83, GUID + e.number(5), [GUID + e.number(LARGEST)]),
    ]


def other_parameters(e: Encoder) -> Parameters:
    """Parameters that the QoS decoders skip or keep unread. The target passes them to the decoders of single values."""
    word = e.pack("I", 1)
    token = e.string("DDS:Auth:PKI-DH:1.0") + bytes(8)
    return [
        ("PARTICIPANT_LEASE_DURATION", 0x02, e.pack("iI", 10, 0), [e.pack("iI", -2, 0)]),
        ("DOMAIN_ID", 0x0F, word, []),
        ("DOMAIN_TAG", 0x4014, e.string("hall"), []),
        ("PROTOCOL_VERSION", 0x15, b"\2\5", []),
        ("VENDOR_ID", 0x16, b"\1\x7f", []),
        ("UNICAST_LOCATOR", 0x2F, e.locator(), [e.locator(-1)]),
        ("MULTICAST_LOCATOR", 0x30, e.locator(2), []),
        ("DEFAULT_UNICAST_LOCATOR", 0x31, e.locator(4), []),
        ("METATRAFFIC_UNICAST_LOCATOR", 0x32, e.locator(8), []),
        ("METATRAFFIC_MULTICAST_LOCATOR", 0x33, e.locator(), []),
        ("DEFAULT_MULTICAST_LOCATOR", 0x48, e.locator(16), []),
        ("EXPECTS_INLINE_QOS", 0x43, b"\1", [b"\2"]),
        ("PARTICIPANT_GUID", 0x50, PREFIX + b"\0\0\1\xc1", []),
        ("GROUP_GUID", 0x52, PREFIX + b"\0\0\1\x08", []),
        ("GROUP_ENTITY_ID", 0x53, b"\0\0\1\x08", []),
        ("CONTENT_FILTER_INFO", 0x55, word * 3 + bytes(16), []),
        ("BUILTIN_ENDPOINT_SET", 0x58, e.pack("I", 0xFC3F), []),
        ("PROPERTY_LIST", 0x59, word + e.string("name") + e.string("value"),
         [e.pack("i", -1), word + e.string("name"), word + e.string("name") + e.pack("I", 4) + b"abcd"]),
        ("ENDPOINT_GUID", 0x5A, GUID, []),
        ("TYPE_MAX_SIZE_SERIALIZED", 0x60, word, []),
        ("ENTITY_NAME", 0x62, e.string(""), []),
        ("TOPIC_NAME", 0x05, e.string("rt/map"), [bytes(4), e.pack("I", 4) + b"abcd", e.pack("I", 4) + b"a\0c\0"]),
        ("TYPE_NAME", 0x07, e.string("a::B"), [e.pack("i", -1)]),
        ("TYPE_INFORMATION", 0x75, e.pack("II", 4, 0), []),
        ("BUILTIN_ENDPOINT_QOS", 0x77, word, []),
        ("IDENTITY_TOKEN", 0x1001, token, []),
        ("PERMISSIONS_TOKEN", 0x1002, token, []),
        ("ENDPOINT_SECURITY_INFO", 0x1004, e.pack("II", 0x80000001, 0x80000001), []),
        ("PARTICIPANT_SECURITY_INFO", 0x1005, e.pack("II", 0x80000001, 0x80000001), []),
        ("product version", 0x8000, b"\3\1\2\0", []),
        ("persistence GUID", 0x8002, GUID, []),
        ("service kind or autodispose", 0x8003, word, []),
        ("disabled positive acknowledgements", 0x8005, b"\1", []),
        ("related sample of eProsima", 0x800F, GUID + e.number(5), []),
    ]


def parameter_forms(e: Encoder, group: str, parameters: Parameters, verdict: str) -> Seeds:
    yield f"all {group}", b"".join(e.parameter(pid, value) for _, pid, value, _ in parameters)
    if not e.little_endian:
        return
    for name, pid, value, invalid_values in parameters:
        yield name, e.parameter(pid, value)
        # TYPE_CONSISTENCY is valid with its first word alone.
        yield f"{verdict}: {name}, too short", e.parameter(pid, b"" if pid == 0x74 else padded(value)[:-4])
        for index, invalid in enumerate(invalid_values, 1):
            yield f"{verdict}: {name}, invalid value {index}", e.parameter(pid, invalid)


def terminated_lists(e: Encoder) -> Seeds:
    yield from parameter_forms(e, "policies", policies(e), "rejected")
    yield from parameter_forms(e, "inline parameters", inline_parameters(e), "rejected")
    yield from parameter_forms(e, "other parameters", other_parameters(e), "malformed")
    yield "empty list", b""
    yield "PAD", e.parameter(0, bytes(4))
    yield "unknown parameter that must be understood", e.parameter(0x7ABC, bytes(4))
    yield "DURABILITY that must be understood", e.parameter(0x401D, e.pack("I", 1))
    yield "DURABILITY_SERVICE of zeros", e.parameter(0x1E, bytes(28))
    yield "KEEP_ALL with depth -1", e.parameter(0x40, e.pack("ii", 1, -1))
    yield "TYPE_CONSISTENCY with only its kind", e.parameter(0x74, e.pack("H", 1))
    yield "DIRECTED_WRITE as a sequence", e.parameter(0x57, e.pack("I", 2) + GUID + bytes(16))
    yield "ORIGINAL_WRITER_INFO with QoS", e.parameter(0x61, GUID + e.number(5) + e.sentinel)
    yield "COHERENT_SET that ends a set", e.parameter(0x56, e.number(-2**32))
    yield "related sample under both ids", b"".join(e.parameter(pid, GUID + e.number(5)) for pid in (0x800F, 0x83))
    yield "rejected: KEY_HASH twice", e.parameter(0x70, GUID) * 2
    yield "rejected: DURABILITY with a surplus word", e.parameter(0x1D, bytes(8))
    yield "rejected: unaligned length", e.pack("HH", 0x05, 3) + bytes(4)
    yield "rejected: length beyond the end", e.pack("HH", 0x05, 65532)


def list_seeds(e: Encoder) -> Seeds:
    order = b"\0" if e.little_endian else b"\1"
    for name, parameters in terminated_lists(e):
        yield name, order + parameters + e.sentinel
    yield "sentinel with a length, and octets after it", order + e.pack("HH", 1, 1) + bytes(4)
    yield "rejected: no sentinel", order + e.parameter(0x70, GUID)
    yield "rejected: half a sentinel", order + e.sentinel[:2]


def write(target: str, content: str, seeds: Callable[[Encoder], Seeds]) -> None:
    lines = [f"# Seeds of the target {target}: {content}.",
             "# Generated by tests/fuzz/make_seeds.py from the layouts in the RTPS specification. Do not edit."]
    for little_endian, suffix in ((True, ""), (False, " (big-endian)")):
        for name, seed in seeds(Encoder(little_endian)):
            lines += [f"= {name}{suffix}", seed.hex()]
    (Path(__file__).parent / "corpus" / f"{target}.hex").write_text("\n".join(lines) + "\n")


if __name__ == "__main__":
    write("wire_message", "datagrams", message_seeds)
    write("parameter_list", "an octet for the byte order, then the list", list_seeds)
