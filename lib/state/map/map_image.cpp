#include "state/map/map_image.hpp"

#include "base/byte_strings.hpp"
#include "base/text.hpp"

#include <fmt/format.h>

#include <algorithm>
#include <array>
#include <csetjmp>
#include <memory>
#include <new>
#include <optional>
#include <string>

#include <png.h>

namespace durability::state {
namespace {

bool is_png(ByteView file) {
    constexpr std::size_t signature = 8;
    return file.size() >= signature && ::png_sig_cmp(file.data(), 0, signature) == 0;
}

bool is_netpbm(ByteView file) {
    constexpr std::string_view kinds = "2356";
    return file.size() > 2 && file[0] == 'P' &&
           kinds.find(static_cast<char>(file[1])) != std::string_view::npos;
}

// `channels` are grey; or red, green and blue; or these and alpha.
Pixel pixel_of(std::span<const std::uint32_t> channels, std::uint32_t white) {
    const auto scaled = [&](std::size_t i) {
        return (channels[i] * UINT16_MAX + white / 2) / white;
    };
    if (channels.size() == 1) return {scaled(0), scaled(0), scaled(0)};
    if (channels.size() == 3) return {scaled(0), scaled(1), scaled(2)};
    return {scaled(0), scaled(1), scaled(2), true, scaled(3)};
}

// The Netpbm formats P2 and P5 (grey), and P3 and P6 (colour).
class NetpbmReader {
  public:
    explicit NetpbmReader(ByteView file)
        : file_(file),
          is_binary_(file[1] >= '5'),
          channels_(file[1] == '2' || file[1] == '5' ? 1 : 3) {}

    std::optional<ImageSize> read_header() {
        const auto width = number();
        const auto height = number();
        white_ = number().value_or(0);
        if (!width || !height || white_ == 0 || white_ > UINT16_MAX) return std::nullopt;
        return ImageSize{*width, *height};
    }
    [[nodiscard]] std::uint32_t white() const { return white_; }

    Status read(std::uint64_t most_pixels, PixelSink& sink) {
        const auto size = read_header();
        if (!size) return damage("the header is malformed");
        const auto [width, height] = *size;
        if (auto fits = check_image_size(width, height, most_pixels); !fits) return fits;
        ++at_;  // one blank ends the header
        // Checked first, so that a short file cannot claim much memory.
        if (std::uint64_t{width} * height * channels_ > file_.size() - std::min(at_, file_.size()))
            return damage("the image ends too early");
        sink.begin(width, height);
        if (is_binary_ && channels_ == 1 && white_ == UINT8_MAX) {
            read_bytes(*size, sink);
            return {};
        }
        for (std::uint32_t row = 0; row < height; ++row) {
            for (std::uint32_t column = 0; column < width; ++column) {
                const auto pixel = next_pixel();
                if (!pixel) return damage("a pixel is missing or out of range");
                sink.set(column, row, *pixel);
            }
        }
        return {};
    }

  private:
    [[nodiscard]] tl::unexpected<Error> damage(std::string_view what) const {
        return fail(Errc::corrupt,
                    fmt::format("damaged at offset {}: {}", std::min(at_, file_.size()), what));
    }

    // The format of map_saver.
    void read_bytes(ImageSize size, PixelSink& sink) {
        std::array<Pixel, UINT8_MAX + 1> palette;
        for (std::uint32_t grey = 0; grey < palette.size(); ++grey)
            palette.at(grey) = pixel_of({&grey, 1}, white_);
        for (std::uint32_t row = 0; row < size.height; ++row, at_ += size.width)
            sink.set_row(row, file_.subspan(at_, size.width), palette);
    }

    // A decimal number behind blanks and comments.
    std::optional<std::uint32_t> number() {
        constexpr std::string_view blanks = " \t\r\n\v\f";
        for (bool is_comment = false; at_ < file_.size(); ++at_) {
            const auto byte = static_cast<char>(file_[at_]);
            is_comment = byte == '#' || (is_comment && byte != '\n' && byte != '\r');
            if (!is_comment && blanks.find(byte) == std::string_view::npos) break;
        }
        const std::size_t begin = at_;
        std::uint64_t value = 0;
        for (; at_ < file_.size() && file_[at_] >= '0' && file_[at_] <= '9' && value <= UINT32_MAX;
             ++at_)
            value = 10 * value + file_[at_] - '0';
        if (at_ == begin || value > UINT32_MAX) return std::nullopt;
        return static_cast<std::uint32_t>(value);
    }

    std::optional<std::uint32_t> binary_number() {
        const std::size_t size = white_ > UINT8_MAX ? 2 : 1;
        if (at_ + size > file_.size()) return std::nullopt;
        at_ += size;
        return size == 1 ? file_[at_ - 1] : 256U * file_[at_ - 2] + file_[at_ - 1];
    }

    std::optional<Pixel> next_pixel() {
        std::array<std::uint32_t, 3> values{};
        for (std::size_t i = 0; i < channels_; ++i) {
            const auto value = is_binary_ ? binary_number() : number();
            if (!value || *value > white_) return std::nullopt;
            values.at(i) = *value;
        }
        return pixel_of(std::span(values).first(channels_), white_);
    }

    ByteView file_;
    bool is_binary_;
    std::size_t channels_;
    std::size_t at_{2};
    std::uint32_t white_{0};
};

// libpng reports an error by longjmp(), so the frames between guarded() and the library hold no
// object with a destructor.
class PngReader {
  public:
    explicit PngReader(ByteView file) : rest_(file) {
        if (info_ == nullptr) throw std::bad_alloc();
        ::png_set_read_fn(png_, this, read_bytes);
    }
    PngReader(const PngReader&) = delete;
    PngReader& operator=(const PngReader&) = delete;
    ~PngReader() { ::png_destroy_read_struct(&png_, &info_, nullptr); }

    Status read(std::uint64_t most_pixels, PixelSink& sink) {
        if (!guarded([this] { read_header(); })) return damage();
        if (auto fits = check_image_size(width_, height_, most_pixels); !fits) return fits;
        row_.resize(::png_get_rowbytes(png_, info_));
        sink.begin(width_, height_);
        if (!guarded([&] { read_pixels(sink); })) return damage();
        return {};
    }

  private:
    // The pixels of one pass; an image that is not interlaced has one with all of them.
    struct Pass {
        std::uint32_t column;
        std::uint32_t row;
        std::uint32_t column_step;
        std::uint32_t row_step;
    };

    template <class Work>
    bool guarded(Work work) {
        if (setjmp(png_jmpbuf(png_)) != 0) return false;
        work();
        return true;
    }
    [[nodiscard]] tl::unexpected<Error> damage() const {
        return fail(Errc::corrupt, fmt::format("the image is damaged: {}", printable(message_)));
    }
    static void on_error(png_structp png, png_const_charp message) {
        static_cast<PngReader*>(::png_get_error_ptr(png))->message_ = message;
        ::png_longjmp(png, 1);
    }
    static void read_bytes(png_structp png, png_bytep out, std::size_t count) {
        ByteView& rest = static_cast<PngReader*>(::png_get_io_ptr(png))->rest_;
        if (count > rest.size()) ::png_error(png, "the file ends too early");
        std::copy_n(rest.begin(), count, out);
        rest = rest.subspan(count);
    }

    // Every kind of image becomes 16-bit colour. No gamma is applied, as in map_server.
    void read_header() {
        ::png_set_keep_unknown_chunks(png_, PNG_HANDLE_CHUNK_NEVER, nullptr, -1);
        ::png_read_info(png_, info_);
        width_ = ::png_get_image_width(png_, info_);
        height_ = ::png_get_image_height(png_, info_);
        is_grey_alpha_ = ::png_get_color_type(png_, info_) == PNG_COLOR_TYPE_GRAY_ALPHA;
        ::png_set_expand_16(png_);
        ::png_set_gray_to_rgb(png_);
        ::png_read_update_info(png_, info_);
    }

    void read_pixels(PixelSink& sink) {
        // Adam7 (PNG specification, 8.2).
        static constexpr auto interlaced = std::to_array<Pass>({{0, 0, 8, 8},
                                                                {4, 0, 8, 8},
                                                                {0, 4, 4, 8},
                                                                {2, 0, 4, 4},
                                                                {0, 2, 2, 4},
                                                                {1, 0, 2, 2},
                                                                {0, 1, 1, 2}});
        if (::png_get_interlace_type(png_, info_) == PNG_INTERLACE_NONE)
            return read_pass({0, 0, 1, 1}, sink);
        for (const Pass& pass : interlaced) {
            if (pass.column < width_) read_pass(pass, sink);
        }
    }

    void read_pass(const Pass& pass, PixelSink& sink) {
        const std::size_t channels = ::png_get_channels(png_, info_);
        std::array<std::uint32_t, 4> values{};
        for (std::uint32_t row = pass.row; row < height_; row += pass.row_step) {
            ::png_read_row(png_, row_.data(), nullptr);
            std::size_t at = 0;
            for (std::uint32_t column = pass.column; column < width_; column += pass.column_step) {
                for (std::size_t i = 0; i < channels; ++i, at += 2)
                    values.at(i) = 256U * row_[at] + row_[at + 1];
                Pixel pixel = pixel_of(std::span(values).first(channels), UINT16_MAX);
                pixel.is_grey_alpha = is_grey_alpha_;
                sink.set(column, row, pixel);
            }
        }
    }

    ByteView rest_;
    std::string message_;
    png_structp png_{
        ::png_create_read_struct(PNG_LIBPNG_VER_STRING,
                                 this,
                                 on_error,
                                 [](png_structp /*png*/, png_const_charp /*warning*/) {})};
    png_infop info_{::png_create_info_struct(png_)};
    std::uint32_t width_{0};
    std::uint32_t height_{0};
    bool is_grey_alpha_{false};
    Buffer row_;
};

}  // namespace

std::optional<ImageSize> size_in_header(ByteView front) {
    if (is_netpbm(front)) return NetpbmReader(front).read_header();
    // The first chunk is IHDR, and begins with width and height (PNG specification, 11.2.2).
    if (!is_png(front) || front.size() < 24 ||
        !std::ranges::equal(front.subspan(12, 4), bytes_of("IHDR")))
        return std::nullopt;
    return ImageSize{png_get_uint_32(&front[16]), png_get_uint_32(&front[20])};
}

bool has_unusual_white(ByteView file) {
    if (!is_netpbm(file)) return false;
    NetpbmReader reader(file);
    return reader.read_header() && reader.white() != UINT8_MAX && reader.white() != UINT16_MAX;
}

Status check_image_size(std::uint64_t width, std::uint64_t height, std::uint64_t most_pixels) {
    if (width == 0 || height == 0) return fail(Errc::corrupt, "the image has no pixels");
    if (width <= most_pixels / height) return {};
    return fail(
        Errc::resource_limit,
        fmt::format(
            "the image has {} x {} pixels, and a map may have {}", width, height, most_pixels));
}

Status read_image(ByteView file, std::uint64_t most_pixels, PixelSink& sink) {
    if (is_png(file)) return PngReader(file).read(most_pixels, sink);
    if (is_netpbm(file)) return NetpbmReader(file).read(most_pixels, sink);
    return fail(Errc::unsupported, "the image is not PGM, PPM or PNG; convert it to one of these");
}

Result<Buffer> encode_png(ImageSize size, ByteView pixels) {
    png_image image{};
    image.version = PNG_IMAGE_VERSION;
    image.width = size.width;
    image.height = size.height;
    image.format = PNG_FORMAT_RGBA;
    image.flags = PNG_IMAGE_FLAG_FAST;
    png_alloc_size_t bytes = PNG_IMAGE_PNG_SIZE_MAX(image);
    // Pages that libpng does not reach take no memory.
    const auto file = std::make_unique_for_overwrite<std::uint8_t[]>(bytes);
    if (::png_image_write_to_memory(&image, file.get(), &bytes, 0, pixels.data(), 0, nullptr) != 0)
        return Buffer(file.get(), file.get() + bytes);
    return fail(Errc::resource_limit,
                fmt::format("the grid does not fit a PNG file: {}", printable(image.message)));
}

}  // namespace durability::state
