#include "messages.hpp"

#include <fmt/format.h>

#include <cstring>
#include <stdexcept>

namespace peer::ros {
namespace {

std::size_t aligned(std::size_t offset, std::size_t alignment) {
    return (offset + alignment - 1) / alignment * alignment;
}

class Encoder {
  public:
    template <class Number>
    void number(Number value) {
        bytes_.resize(aligned(bytes_.size(), sizeof value));
        append(&value, sizeof value);
    }
    void count(std::size_t value) { number(static_cast<std::uint32_t>(value)); }
    void text(const std::string& value) {
        count(value.size() + 1);
        append(value.c_str(), value.size() + 1);
    }
    void gid(const Gid& value, std::size_t size) {
        append(value.data(), value.size());
        bytes_.resize(bytes_.size() + size - value.size());
    }
    Message finish() {
        bytes_.resize(aligned(bytes_.size(), 4));
        return bytes_;
    }

  private:
    void append(const void* data, std::size_t size) {
        for (std::size_t i = 0; i < size; ++i)
            bytes_.push_back(static_cast<const std::uint8_t*>(data)[i]);
    }

    Message bytes_;
};

class Decoder {
  public:
    explicit Decoder(const Message& message) : bytes_(message) {}

    const std::uint8_t* take(std::size_t size) {
        if (offset_ + size > bytes_.size()) throw std::out_of_range("the message is too short");
        offset_ += size;
        return bytes_.data() + offset_ - size;
    }
    template <class Number>
    Number number() {
        Number value{};
        offset_ = aligned(offset_, sizeof value);
        std::memcpy(&value, take(sizeof value), sizeof value);
        return value;
    }
    std::size_t count() { return number<std::uint32_t>(); }
    std::string text() {
        const std::size_t size = count();
        if (size == 0) throw std::out_of_range("a string has no terminator");
        const std::uint8_t* const first = take(size);
        return {first, first + size - 1};
    }
    void finish() const {
        if (bytes_.size() - offset_ >= 4) throw std::out_of_range("the message is too long");
    }

  private:
    const Message& bytes_;
    std::size_t offset_{0};
};

// The translation's y and z, and the identity quaternion.
constexpr std::array rest_of_pose{0.0, 0.0, 0.0, 0.0, 0.0, 1.0};

}  // namespace

Message encode_string(const std::string& text) {
    Encoder out;
    out.text(text);
    return out.finish();
}

std::string decode_string(const Message& message) {
    Decoder in(message);
    std::string text = in.text();
    in.finish();
    return text;
}

Message encode_transforms(const std::vector<std::string>& transforms) {
    Encoder out;
    out.count(transforms.size());
    for (const std::string& transform : transforms) {
        const std::size_t equals = transform.find('=');
        out.number<std::int32_t>(0);  // the stamp's seconds and nanoseconds
        out.number<std::uint32_t>(0);
        const std::size_t child = transform.find('>') + 1;  // 0 without a parent
        out.text(child == 0 ? "base_link" : transform.substr(0, child - 1));
        out.text(transform.substr(child, equals - child));
        out.number(std::stod(transform.substr(equals + 1)));
        for (const double value : rest_of_pose)
            out.number(value);
    }
    return out.finish();
}

std::vector<std::string> decode_transforms(const Message& message) {
    Decoder in(message);
    std::vector<std::string> transforms;
    for (std::size_t left = in.count(); left > 0; --left) {
        in.take(8);  // the stamp
        in.text();   // the parent frame
        const std::string child = in.text();
        transforms.push_back(fmt::format("{}={:g}", child, in.number<double>()));
        in.take(rest_of_pose.size() * sizeof(double));
    }
    in.finish();
    return transforms;
}

Message encode_pose(double x) {
    constexpr int covariances = 36;
    Encoder out;
    out.number<std::uint64_t>(0);  // the stamp
    out.text("map");
    out.number(x);
    for (const double value : rest_of_pose)
        out.number(value);
    for (int left = covariances; left > 0; --left)
        out.number(0.0);
    return out.finish();
}

Message encode_grid(std::size_t side) {
    Encoder out;
    out.number<std::uint64_t>(0);  // the stamp
    out.text("map");
    out.number<std::int32_t>(0);  // the load time's seconds and nanoseconds
    out.number<std::uint32_t>(0);
    out.number(0.05F);
    out.count(side);
    out.count(side);
    out.number(0.0);  // the origin's x
    for (const double value : rest_of_pose)
        out.number(value);
    out.count(side * side);
    for (std::size_t left = side * side; left > 0; --left)
        out.number<std::int8_t>(0);
    return out.finish();
}

std::size_t decode_grid(const Message& message) {
    Decoder in(message);
    in.take(8);  // the stamp
    in.text();   // the frame
    in.count();  // the load time's seconds
    in.take(8);  // its nanoseconds, and the resolution
    const std::size_t width = in.count();
    in.count();  // the height
    in.number<double>();
    in.take(rest_of_pose.size() * sizeof(double));
    in.take(in.count());
    in.finish();
    return width;
}

std::vector<std::string> decode_diagnostics(const Message& message) {
    Decoder in(message);
    in.take(8);  // the stamp
    in.text();   // the frame
    std::vector<std::string> statuses;
    for (std::size_t left = in.count(); left > 0; --left) {
        const int level = in.number<std::uint8_t>();
        in.text();  // the name
        statuses.push_back(fmt::format("{} {}", level, in.text()));
        in.text();  // the hardware id
        for (std::size_t texts = 2 * in.count(); texts > 0; --texts)
            in.text();
    }
    in.finish();
    return statuses;
}

Message encode_graph(const Gid& participant,
                     const std::vector<NodeEntities>& nodes,
                     std::size_t gid_size) {
    Encoder out;
    out.gid(participant, gid_size);
    out.count(nodes.size());
    for (const NodeEntities& node : nodes) {
        out.text("/");
        out.text(node.name);
        for (const auto* endpoints : {&node.readers, &node.writers}) {
            out.count(endpoints->size());
            for (const Gid& gid : *endpoints)
                out.gid(gid, gid_size);
        }
    }
    return out.finish();
}

std::vector<std::string> decode_node_names(const Message& message, std::size_t gid_size) {
    Decoder in(message);
    in.take(gid_size);
    std::vector<std::string> names;
    for (std::size_t left = in.count(); left > 0; --left) {
        in.text();  // the namespace
        names.push_back(in.text());
        in.take(in.count() * gid_size);  // readers
        in.take(in.count() * gid_size);  // writers
    }
    in.finish();
    return names;
}

}  // namespace peer::ros
