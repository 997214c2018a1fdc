#include "base/log.h"

#include <algorithm>
#include <atomic>
#include <mutex>

#include <spdlog/pattern_formatter.h>
#include <spdlog/sinks/base_sink.h>
#include <unistd.h>

#include "base/format.h"
#include "base/journal.h"
#include "base/line_writer.h"
#include "base/log_output.h"
#include "base/printable.h"
#include "base/write_all.h"

namespace base {
namespace {

std::atomic<LogLevel> g_level{LogLevel::kInfo};
std::atomic<void (*)(std::string_view)> g_sink{nullptr};
std::atomic<LogOutput> g_output;

spdlog::level::level_enum ToSpdlog(LogLevel level) {
  switch (level) {
    case LogLevel::kDebug:
      return spdlog::level::debug;
    case LogLevel::kInfo:
      return spdlog::level::info;
    case LogLevel::kWarning:
      return spdlog::level::warn;
    case LogLevel::kError:
      return spdlog::level::err;
  }
  return spdlog::level::info;
}

// syslog(3) has a number for each level.
class JournalPriority : public spdlog::custom_flag_formatter {
 public:
  void format(const spdlog::details::log_msg& line, const std::tm& /*now*/, spdlog::memory_buf_t& out) override {
    const LogLevel level = line.level >= spdlog::level::err     ? LogLevel::kError
                           : line.level == spdlog::level::warn  ? LogLevel::kWarning
                           : line.level == spdlog::level::debug ? LogLevel::kDebug
                                                                : LogLevel::kInfo;
    const std::string_view prefix = JournalPrefix(level);
    out.append(prefix.data(), prefix.data() + prefix.size());
  }
  std::unique_ptr<custom_flag_formatter> clone() const override { return std::make_unique<JournalPriority>(); }
};

std::unique_ptr<spdlog::formatter> LineFormatter(LogOutput output) {
  const std::string priority = output.is_stdout ? "" : "%*";
  const char* const pattern =
      output.is_json ? R"({"time":"%Y-%m-%dT%H:%M:%S.%e%z","level":"%l",%v})" : "%Y-%m-%dT%H:%M:%S.%e%z %l %v";
  auto formatter = std::make_unique<spdlog::pattern_formatter>();
  formatter->add_flag<JournalPriority>('*').set_pattern(priority + pattern);
  return formatter;
}

std::string FormatEvent(std::string_view event, std::initializer_list<LogField> fields) {
  return g_output.load().is_json ? FormatJsonLogMembers(event, fields) : FormatLogLine(event, fields);
}

// Who logs never waits for the stream: what a reader leaves no room for is dropped, and counted.
class StreamSink final : public spdlog::sinks::base_sink<std::mutex> {
 public:
  StreamSink() : base_sink(LineFormatter({})) {}

 private:
  static constexpr std::size_t kWaitingBytesMax = 4u << 20;

  void sink_it_(const spdlog::details::log_msg& line) override {
    spdlog::memory_buf_t text;
    if (dropped_ > 0) {
      const std::string notice =
          FormatEvent("log_lines_dropped", {{"lines", dropped_}, {"do", "check why the reader of the log is slow"}});
      formatter_->format({line.time, {}, {}, spdlog::level::warn, notice}, text);
    }
    formatter_->format(line, text);
    dropped_ = writer_.Add({text.data(), text.size()}) ? 0 : dropped_ + 1;
  }
  void flush_() override {}

  // Nobody could be told that it has failed.
  static void Write(std::string_view lines) {
    static_cast<void>(WriteAll(g_output.load().is_stdout ? STDOUT_FILENO : STDERR_FILENO, lines));
  }

  std::uint64_t dropped_ = 0;
  LineWriter writer_{Write, kWaitingBytesMax};
};

// Its thread starts with the first call.
StreamSink& TheStreamSink() {
  static StreamSink sink;
  return sink;
}

void AppendJsonString(std::string_view text, std::string* out) {
  out->push_back('"');
  for (const char c : text) {
    if (c == '"' || c == '\\') out->push_back('\\');
    out->push_back(c);
  }
  out->push_back('"');
}

bool NeedsQuotes(std::string_view value) {
  if (value.empty()) return true;
  const auto is_plain = [](char c) { return c > ' ' && c < 0x7f && c != '"' && c != '=' && c != '\\'; };
  if (std::ranges::all_of(value, is_plain)) return false;
  for (std::size_t at = 0; at < value.size();) {
    const char c = value[at];
    const std::size_t bytes = PrintableBytes(value.substr(at));
    if (bytes == 0 || c == ' ' || c == '"' || c == '=' || c == '\\') return true;
    at += bytes;
  }
  return false;
}

// So that no client can forge a line, or tell a terminal what to do.
void AppendQuoted(std::string& out, std::string_view value) {
  out.push_back('"');
  while (!value.empty()) {
    const std::size_t bytes = PrintableBytes(value);
    if (bytes == 0) {
      AppendFormat(&out, "\\x{:02x}", static_cast<unsigned char>(value.front()));
      value.remove_prefix(1);
      continue;
    }
    if (value.front() == '"' || value.front() == '\\') out.push_back('\\');
    out.append(value.substr(0, bytes));
    value.remove_prefix(bytes);
  }
  out.push_back('"');
}

}  // namespace

std::string FormatLogLine(std::string_view event, std::initializer_list<LogField> fields) {
  constexpr std::size_t kUsualBytes = 256;
  std::string line;
  line.reserve(kUsualBytes);
  line.append(event);
  for (const LogField& field : fields) {
    line.push_back(' ');
    line.append(field.key());
    line.push_back('=');
    if (NeedsQuotes(field.value())) {
      AppendQuoted(line, field.value());
    } else {
      line.append(field.value());
    }
  }
  return line;
}

std::string FormatJsonLogMembers(std::string_view event, std::initializer_list<LogField> fields) {
  std::string members = R"("event":)";
  AppendJsonString(event, &members);
  for (const LogField& field : fields) {
    const bool is_taken = field.key() == "time" || field.key() == "level" || field.key() == "event";
    AppendFormat(&members, R"(,"{}{}":)", is_taken ? "field_" : "", field.key());
    AppendJsonString(field.value(), &members);
  }
  return EscapeUnprintableInJson(members);
}

void SetLogOutput(LogOutput output) {
  g_output = output;
  TheStreamSink().set_formatter(LineFormatter(output));
}

void Log(LogLevel level, std::string_view event, std::initializer_list<LogField> fields) {
  if (!LogEnabled(level)) return;
  const std::string line = FormatEvent(event, fields);
  if (auto* sink = g_sink.load(std::memory_order_acquire)) {
    sink(line);
    return;
  }
  TheStreamSink().log({{}, ToSpdlog(level), line});
}

bool LogEnabled(LogLevel level) {
  return level >= g_level.load(std::memory_order_relaxed);
}
void SetLogLevel(LogLevel level) {
  g_level.store(level, std::memory_order_relaxed);
}
void SetLogSink(void (*sink)(std::string_view line)) {
  g_sink.store(sink, std::memory_order_release);
}

}  // namespace base
