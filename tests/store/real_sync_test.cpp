// The store on the real file system: a commit follows the system calls that make it durable.
#include "store_world.hpp"

#include "store/fs/posix_file_system.hpp"
#include "support/file_content.hpp"
#include "support/scratch_folder.hpp"

#include <catch2/catch.hpp>

#include <filesystem>
#include <fstream>
#include <map>
#include <vector>

#include <sys/stat.h>
#include <sys/syscall.h>
#include <unistd.h>

namespace real_sync_test {

using namespace durability;
using namespace durability::test;
namespace fs = std::filesystem;

// What a power cut would leave: each file and folder as it was at its last sync.
class SyncedImage {
  public:
    SyncedImage() { recording = this; }
    SyncedImage(const SyncedImage&) = delete;
    SyncedImage& operator=(const SyncedImage&) = delete;
    ~SyncedImage() { recording = nullptr; }

    static void note_sync(int file) {
        if (recording == nullptr) return;
        const fs::path path = "/proc/self/fd/" + std::to_string(file);
        if (!is_directory(path)) {
            recording->files_[inode_of(path)] = content_of(path);
            return;
        }
        std::vector<Entry>& entries = recording->folders_[inode_of(path)];
        entries.clear();
        for (const auto& entry : fs::directory_iterator(path))
            entries.push_back({entry.path().filename(), inode_of(entry), entry.is_directory()});
    }

    void copy(const fs::path& folder, const fs::path& to) { copy(inode_of(folder), to); }

  private:
    struct Entry {
        fs::path name;
        ino_t inode;
        bool is_folder;
    };

    static ino_t inode_of(const fs::path& path) {
        struct stat status {};
        return ::stat(path.c_str(), &status) == 0 ? status.st_ino : 0;
    }

    void copy(ino_t folder, const fs::path& to) {
        create_directory(to);
        for (const Entry& entry : folders_[folder]) {
            if (entry.is_folder) {
                copy(entry.inode, to / entry.name);
            } else {
                std::ofstream(to / entry.name) << files_[entry.inode];
            }
        }
    }

    static inline thread_local SyncedImage* recording = nullptr;
    std::map<ino_t, std::string> files_;
    std::map<ino_t, std::vector<Entry>> folders_;
};

TEST_CASE("a committed sample is in what fdatasync and fsync have covered") {
    const ScratchFolder folder;
    store::PosixFileSystem files;
    SyncedImage image;
    StoreWorld running(files);
    running.options.disk_directory = folder.path("disk");
    running.options.memory_directory = folder.path("memory");
    REQUIRE(running.open());
    const GroupHandle group = running.group(unkeyed_topic("t", keep_all()));
    std::vector<std::int64_t> committed;
    for (std::int64_t number = 1; number <= 3; ++number) {
        running.append(group, writer_guid(1), number, payload_of(number));
        running.sync();
        REQUIRE(running.committed(group, writer_guid(1)) == number);
        committed.push_back(number);

        StoreWorld rebooted(files);
        rebooted.options.disk_directory = folder.path("disk" + std::to_string(number));
        rebooted.options.memory_directory = folder.path("memory" + std::to_string(number));
        image.copy(running.options.disk_directory, rebooted.options.disk_directory);
        REQUIRE(rebooted.open());
        CHECK(numbers_of(rebooted.kept(rebooted.group(unkeyed_topic("t", keep_all())))) ==
              committed);
    }
}

}  // namespace real_sync_test

// In the place of the C library's, for all of this program.
extern "C" int fdatasync(int file) {
    real_sync_test::SyncedImage::note_sync(file);
    return static_cast<int>(::syscall(SYS_fdatasync, file));
}
extern "C" int fsync(int file) {
    real_sync_test::SyncedImage::note_sync(file);
    return static_cast<int>(::syscall(SYS_fsync, file));
}
