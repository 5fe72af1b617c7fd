// The implementation of Catch2, which takes longer to compile than any test: once for all programs.
#define CATCH_CONFIG_RUNNER
#include "support/catch_session.hpp"

#include "support/skip.hpp"

#include <catch2/catch.hpp>

#include <algorithm>
#include <deque>

namespace {

#if CATCH_VERSION_MAJOR >= 3
using Catch::Clara::Opt;

std::vector<Catch::TestCaseInfo*> all_cases() {
    return Catch::getRegistryHub().getTestCaseRegistry().getAllInfos();
}

void add_tag(Catch::TestCaseInfo& test, const std::string& tag) {
    static std::deque<std::string> texts;  // a Catch::Tag does not own its text
    test.tags.emplace_back(texts.emplace_back(tag));
}

std::string text_of(const Catch::Tag& tag) {
    return std::string(tag.original);
}
#else
using Catch::clara::Opt;

std::vector<Catch::TestCaseInfo*> all_cases() {
    std::vector<Catch::TestCaseInfo*> cases;
    // Catch2 2 hands out its mutable registry only as const.
    for (const Catch::TestCase& test : Catch::getRegistryHub().getTestCaseRegistry().getAllTests())
        cases.push_back(&const_cast<Catch::TestCase&>(test));
    return cases;
}

void add_tag(Catch::TestCaseInfo& test, const std::string& tag) {
    test.lcaseTags.push_back(tag);
}

std::string text_of(const std::string& tag) {
    return tag;
}
#endif

// The source file of a case, such as "store/log_test".
std::string file_of(const Catch::TestCaseInfo& test) {
    constexpr std::string_view folder = "tests/";
    std::string path = test.lineInfo.file;
    path.erase(0, path.rfind(folder) + folder.size());
    return path.substr(0, path.rfind('.'));
}

// Lets a test spec select by place: [in:store], [in:store/log_test] and [in:store/log_test:LINE].
void tag_with_place(Catch::TestCaseInfo& test) {
    const std::string file = "in:" + file_of(test);
    for (auto end = file.find('/'); end != std::string::npos; end = file.find('/', end + 1))
        add_tag(test, file.substr(0, end));
    add_tag(test, file);
    add_tag(test, file + ':' + std::to_string(test.lineInfo.line));
}

// One line for ctest_entries.cmake: file, line, tags and name, separated by tabs.
void list(const Catch::TestCaseInfo& test) {
    std::cout << file_of(test) << '\t' << test.lineInfo.line << '\t';
    for (const auto& tag : test.tags)
        std::cout << text_of(tag) << ' ';
    std::string name = test.name;
    // These characters would split or join the elements of a CMake list.
    std::erase_if(name, [](char c) { return c == ';' || c == '[' || c == ']' || c == '\\'; });
    std::cout << '\t' << name << '\n';
}

}  // namespace

int durability::test::run_test_cases(int argc, char** argv) {
    Catch::Session session;
    bool lists_cases = false;
    session.cli(session.cli() | Opt(lists_cases)["--list-cases"]("list the test cases for CTest"));
    if (session.applyCommandLine(argc, argv) != 0) return EXIT_FAILURE;
    for (Catch::TestCaseInfo* test : all_cases()) {
        if (lists_cases && !test->isHidden()) list(*test);
        tag_with_place(*test);
    }
    if (lists_cases) return EXIT_SUCCESS;
#if CATCH_VERSION_MAJOR < 3
    // A test spec that selects nothing is a failure, as in Catch2 3.
    Catch::ConfigData options = session.configData();
    options.warnings =
        static_cast<Catch::WarnAbout::What>(options.warnings | Catch::WarnAbout::NoTests);
    session.useConfigData(options);
#endif
    // Catch2 returns the number of failures, which could equal the status for "skipped".
    if (session.run() != 0) return EXIT_FAILURE;
    constexpr int exit_skipped = 77;
    return any_test_skipped ? exit_skipped : EXIT_SUCCESS;
}
