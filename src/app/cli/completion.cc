#include "app/cli/completion.h"

#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <CLI/Validators.hpp>

#include "app/cli/hint.h"

namespace app {
namespace {

// Each script writes the words up to the cursor to `posthorn complete`, one per line. Where that offers nothing, the
// shell completes file names.
constexpr std::string_view kBashScript = R"sh(_posthorn() {
  mapfile -t COMPREPLY < <(printf '%s\n' "${COMP_WORDS[@]:1:COMP_CWORD}" | posthorn complete | cut -f1)
}
complete -o default -F _posthorn posthorn
)sh";

constexpr std::string_view kZshScript = R"sh(#compdef posthorn
_posthorn() {
  local -a found
  found=(${(f)"$(print -rl -- "${(@)words[2,CURRENT-1]}" "$PREFIX" | posthorn complete | tr '\t' :)"})
  if (( $#found )); then _describe posthorn found; else _files; fi
}
if [[ $funcstack[1] == _posthorn ]]; then _posthorn; else compdef _posthorn posthorn; fi
)sh";

constexpr std::string_view kFishScript = R"sh(function __posthorn_complete
    set -l current (commandline -ct)
    set -l found (printf '%s\n' (commandline -opc)[2..] "$current" | posthorn complete)
    if set -q found[1]
        printf '%s\n' $found
    else
        __fish_complete_path "$current"
    end
end
complete -c posthorn -f -a '(__posthorn_complete)'
)sh";

// Those of the command and of the commands above it, which may also stand after it.
std::vector<const CLI::Option*> NamedOptionsOf(const CLI::App* command) {
  std::vector<const CLI::Option*> options;
  for (const CLI::App* level = command; level != nullptr; level = level->get_parent()) {
    for (const CLI::Option* const option : level->get_options()) {
      const bool is_repeated_help = level != command && option == level->get_help_ptr();
      if (option->nonpositional() && !option->get_group().empty() && !is_repeated_help) options.push_back(option);
    }
  }
  return options;
}

// What the last word may become, each with its description.
std::map<std::string, std::string> CompletionsOf(const CLI::App* command, const std::vector<std::string>& words) {
  bool is_value = false;
  for (std::size_t i = 0; i + 1 < words.size(); ++i) {
    if (words[i] == "=") continue;  // Bash splits --option=value into three words.
    if (std::exchange(is_value, false)) continue;
    is_value = words[i].starts_with('-') && TakesValue(command, words[i]);
    const auto named = command->get_subcommands([&](const CLI::App* below) { return below->check_name(words[i]); });
    if (!named.empty()) command = named.front();
  }
  std::map<std::string, std::string> found;
  if (is_value || words.empty()) return found;
  if (words.back().starts_with('-')) {
    for (const CLI::Option* const option : NamedOptionsOf(command)) {
      for (const std::string& name : option->get_lnames()) found.emplace("--" + name, option->get_description());
    }
  } else {
    const auto is_shown = [](const CLI::App* below) { return !below->get_group().empty(); };
    for (const CLI::App* const below : command->get_subcommands(is_shown)) {
      found.emplace(below->get_name(), below->get_description());
    }
  }
  std::erase_if(found, [&words](const auto& one) { return !one.first.starts_with(words.back()); });
  return found;
}

int PrintCompletions(const CLI::App* root, const Invocation& invocation) {
  std::vector<std::string> words;
  for (std::string word; std::getline(*invocation.terminal().in, word);) words.push_back(word);
  for (const auto& [word, description] : CompletionsOf(root, words)) {
    invocation.out() << word << '\t' << description.substr(0, description.find('\n')) << '\n';
  }
  return kExitOk;
}

}  // namespace

void AddCompletion(CLI::App* root, Invocation* invocation) {
  CLI::App* const completion = root->add_subcommand("completion", "Print the script for completion in a shell");
  auto shell = std::make_shared<std::string>();  // Shared by the option and the action.
  completion->add_option("SHELL", *shell, "bash, zsh or fish")
      ->required()
      ->check(CLI::IsMember({"bash", "zsh", "fish"}).description(""))
      ->type_name("");
  completion->footer("The Debian package installs all three. Example:\n  source <(posthorn completion bash)");
  invocation->SetAction(completion, [shell, invocation] {
    const std::map<std::string, std::string_view> scripts = {
        {"bash", kBashScript}, {"zsh", kZshScript}, {"fish", kFishScript}};
    invocation->out() << scripts.at(*shell);
    return kExitOk;
  });

  CLI::App* const complete = root->add_subcommand("complete", "Complete the words on standard input, one per line");
  complete->group("");
  invocation->SetAction(complete, [root, invocation] { return PrintCompletions(root, *invocation); });
}

}  // namespace app
