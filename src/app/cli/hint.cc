#include "app/cli/hint.h"

#include <algorithm>
#include <string_view>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/text.h"

namespace app {
namespace {

std::vector<const CLI::App*> SubcommandsOf(const CLI::App& app) {
  return app.get_subcommands([](const CLI::App*) { return true; });
}

bool HasPositionals(const CLI::App& app) {
  return !app.get_options([](const CLI::Option* option) { return option->get_positional(); }).empty();
}

std::string HintAtSubcommand(const CLI::App& group, std::string_view typed) {
  std::vector<std::string> names;
  for (const CLI::App* const command : SubcommandsOf(group)) names.push_back(command->get_name());
  return fmt::format("`{}` has no subcommand \"{}\"; it has: {}", PathOf(group), Printable(typed),
                     fmt::join(names, ", "));
}

std::string HintAtFirstWord(const CLI::App& root, std::string_view typed) {
  std::string plain(typed);
  std::erase_if(plain, [](char c) { return c == '-' || c == '_'; });
  std::vector<std::string> meant;
  for (const CLI::App* const group : SubcommandsOf(root)) {
    for (const CLI::App* const command : SubcommandsOf(*group)) {
      const std::string& first = group->get_name();
      const std::string& second = command->get_name();
      if (plain == first + second || plain == second + first || plain == second) {
        meant.push_back(fmt::format("`posthorn {} {}`", first, second));
      }
    }
  }
  const std::string shown = Printable(typed);
  if (meant.empty()) return fmt::format("there is no command \"{}\"; `posthorn --help` shows all", shown);
  return fmt::format("there is no command \"{}\"; it is {}", shown, fmt::join(meant, " or "));
}

}  // namespace

// Options of a group may stand behind its subcommand too.
bool TakesValue(const CLI::App* app, const std::string& word) {
  for (; app != nullptr; app = app->get_parent()) {
    if (const CLI::Option* const option = app->get_option_no_throw(word)) return option->get_items_expected_min() > 0;
  }
  return false;
}

std::string HintAtCommand(const CLI::App& root, int argc, const char* const* argv) {
  const CLI::App* group = &root;
  for (int i = 1; i < argc; ++i) {
    const std::string word = argv[i];
    if (word.starts_with('-')) {
      if (TakesValue(group, word)) ++i;
      continue;
    }
    const std::vector<const CLI::App*> commands = SubcommandsOf(*group);
    const auto named = std::ranges::find_if(commands, [&word](const CLI::App* one) { return one->check_name(word); });
    if (named != commands.end()) {
      group = *named;
      continue;
    }
    if (commands.empty() || HasPositionals(*group)) return {};
    return group == &root ? HintAtFirstWord(root, word) : HintAtSubcommand(*group, word);
  }
  return {};
}

std::string PathOf(const CLI::App& app) {
  return app.get_parent() == nullptr ? app.get_name() : PathOf(*app.get_parent()) + ' ' + app.get_name();
}

}  // namespace app
