// Message definitions of ROS 2, read, and used to read what nodes write.
#include "types/value_plan.hpp"
#include "types/value_record.hpp"

#include "support/hex.hpp"

#include <catch2/catch.hpp>

#include <map>

namespace message_definition_test {

using namespace durability;
using namespace durability::types;
using namespace durability::test;
using Catch::Contains;

namespace {

using Texts = std::map<std::string, std::string>;

Result<ValuePlan> plan_of(const Texts& texts, const std::string& type) {
    return ValuePlan::from_messages(type, [&](const std::string& name) -> Result<std::string> {
        const auto found = texts.find(name);
        if (found == texts.end()) return fail(Errc::not_found, "no " + name);
        return found->second;
    });
}

std::string told(const Texts& texts, const std::string& type, std::string_view payload) {
    const auto plan = plan_of(texts, type);
    if (!plan) return plan.error().text();
    ValueRecord record;
    const Status read = plan->read(from_hex(payload), 0, record);
    return read ? record.text : read.error().text();
}

std::string problem(const std::string& text) {
    const auto plan = plan_of({{"a/msg/A", text}}, "a/msg/A");
    return plan ? "none" : plan.error().text();
}

const Texts common{
    {"std_msgs/msg/Header", "builtin_interfaces/Time stamp\nstring frame_id\n"},
    {"builtin_interfaces/msg/Time", "int32 sec\nuint32 nanosec\n"},
    {"std_msgs/msg/Empty", "# nothing\n"},
};

}  // namespace

TEST_CASE("a definition is read as people write it") {
    Texts texts = common;
    texts["a/msg/A"] =
        "# A comment of the file\r\n"
        "\n"
        "uint8 FREE=0   # a constant\n"
        "string WORD = a word # 2\n"
        "\tHeader   header # the one of everybody\n"
        "  int8[<=4]  data   [1, 2]\n"
        "string<=5[2] names\n"
        "Part part\n"
        "std_msgs/Empty nothing\n"
        "byte b 7\n"
        "char c\n"
        "bool yes true";
    texts["a/msg/Part"] = "float32 x 0.5\nfloat64[] y";
    CHECK(
        told(texts,
             "a/msg/A",
             "00010000 01000000 02000000 04000000 6d617000 02000000 ff01 0000 02000000 6100 0000 "
             "01000000 00 000000 0000003f 00000000 00 07 41 01") ==
        "{header={stamp={sec=1, nanosec=2}, frame_id=\"map\"}, data=[-1, 1], names=[\"a\", \"\"], "
        "part={x=0.5, y=[]}, nothing={}, b=7, c=65, yes=true}");
}

TEST_CASE("a definition is read whatever its encoding and line ends") {
    const std::string end = GENERATE("\n", "\r\n", "\r");
    const std::string text = "uint8 a # first" + end + end + "uint8 b" + end;
    std::string little = "\xff\xfe";
    std::string big = "\xfe\xff";
    for (const char c : text) {
        little += {c, '\0'};
        big += {'\0', c};
    }
    for (const std::string& saved : {text,
                                     "\ufeff" + text,
                                     "\ufeff# title" + end + text,
                                     little,
                                     big,
                                     text + "\x1a",
                                     "uint8\u00a0a" + end + "\ufeffuint8 b"}) {
        CAPTURE(saved);
        CHECK(told({{"a/msg/A", saved}}, "a/msg/A", "00010000 0102 0000") == "{a=1, b=2}");
    }
    CHECK_THAT(problem(text + "uint8"), Contains("line 4:"));
}

TEST_CASE("a package's own Header is not that of everybody") {
    Texts texts = common;
    texts["a/msg/A"] = "Header header";
    texts["a/msg/Header"] = "uint16 number";
    CHECK(told(texts, "a/msg/A", "00010000 0700 0000") == "{header={number=7}}");
}

TEST_CASE("an empty message has nothing to show") {
    CHECK(told(common, "std_msgs/msg/Empty", "00010000 00 000000") == "{}");
}

TEST_CASE("wide text of ROS has four octets a character") {
    const Texts texts{{"a/msg/A", "wstring text\nuint8 last"}};
    CHECK(told(texts, "a/msg/A", "00010000 02000000 61000000 ac200000 07 000000") ==
          "{text=\"a€\", last=7}");
    CHECK(told(texts, "a/msg/A", "00000000 00000002 00000061 000020ac 07 000000") ==
          "{text=\"a€\", last=7}");
}

TEST_CASE("an optional field may be without a value") {
    const Texts texts{{"a/msg/A", "@optional\nint32 a\n@optional int32 b\nint32 c"}};
    CHECK(told(texts, "a/msg/A", "00010000 00000000 01000400 05000000 06000000") ==
          "{a=nothing, b=5, c=6}");
}

TEST_CASE("what is no definition is named with its line") {
    CHECK_THAT(problem("int32 a\nint32\n"), Contains("a/msg/A, line 2: a name of a field"));
    CHECK_THAT(problem("int32[0] a"), Contains("line 1: a type was expected at 'int32[0]'"));
    for (const char* type : {"int32<=4",
                             "string<=",
                             "string<=x",
                             "int32[",
                             "int32]",
                             "int32[<=]",
                             "int32[-1]",
                             "../a/B",
                             "a/b/C",
                             "/B",
                             "B/",
                             "[]",
                             "int32[99999999999]",
                             "string<=5<=6"}) {
        CAPTURE(type);
        CHECK_THAT(problem(std::string(type) + " a"), Contains("line 1: a type was expected"));
    }
    CHECK_THAT(problem("int32 a-b"), Contains("a name of a field was expected at 'a-b'"));
    CHECK(problem("a/Other x") == "no a/msg/Other");
    CHECK_THAT(problem("A a"), Contains("without end"));
    CHECK_THAT(problem("A[] a"), Contains("without end"));
}

TEST_CASE("a definition of another version does not fit, and says where") {
    const Texts texts{{"a/msg/A", "int32 a\nstring[] b"}};
    CHECK_THAT(told(texts, "a/msg/A", "00010000 01000000 02000000 02000000 6100 0000"),
               Contains("b[1] is no value of its type, at octet 20"));
    CHECK_THAT(told(texts, "a/msg/A", "00010000 01000000 00000000 02000000"),
               Contains("longer than a value of its type by 4 octets"));
}

}  // namespace message_definition_test
