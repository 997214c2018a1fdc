// Adds a company's footer to a message: below the author's own text, once, and in each alternative of the body.
// These are pure functions of hostile bytes. docs/design/policies.md, "Footers and signatures"
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mail/footer/footer_template.h"
#include "mail/footer/text_part.h"
#include "mail/mime/entity_walk.h"
#include "mail/splice.h"

namespace mail {

enum class FooterOutcome : std::uint8_t {
  kAdded,
  kPresent,  // Each alternative shows the footer already, usually in its quotation.
  kSigned,   // Or encrypted.
  kInvitation,
  kReport,
  kResent,
  kNoText,
  kTooLarge,
  kMalformed,
  kRestyled,  // The footer is added or present, under colours, positions or a linked sheet that could hide it.
};
std::string_view NameOf(FooterOutcome outcome);

struct FooterPlan {
  FooterOutcome outcome = FooterOutcome::kAdded;
  std::vector<Splice> splices{};  // In ascending order. They add the footer where it is missing.

  // The envelope's field that tells the outcome to `trace`.
  std::string EnvelopeField() const;
};

// Reads a message with CRLF line ends, however it is cut. It keeps only the text parts that the author has written, so
// attachments cost no memory.
class FooterSurvey {
 public:
  static constexpr std::size_t kHeldBytesMax = 2u << 20;

  void Add(std::string_view bytes);
  // Once.
  FooterPlan Finish(const Footer& footer);

 private:
  struct OpenMultipart {
    std::size_t index = 0;
    std::string subtype;
    std::string boundary;
    bool is_body = false;  // It is the message's body or one of its alternatives, and no attachment.
    bool has_text = false;
  };
  // Apple Mail cuts a text into fragments around its attachments. Other texts have one.
  struct Text {
    std::size_t parent = 0;
    std::vector<RawPart> fragments{};
  };

  void Take(const LinePiece& piece);
  void Hold(const LinePiece& piece, std::string* held);
  void BeginBody();
  void BeginFragment(bool begins_text);

  LineCutter cutter_;
  EntityWalk walk_;
  std::uint64_t offset_ = 0;
  std::string header_;               // Of the entity that is being read.
  std::vector<OpenMultipart> open_;  // The innermost last.
  std::vector<Text> texts_;
  bool is_in_fragment_ = false;
  std::size_t held_bytes_ = 0;
  std::size_t fragment_count_ = 0;
  std::optional<FooterOutcome> obstacle_;
};

// The same for a message that is in memory, to which it applies the splices.
FooterPlan AddFooter(const Footer& footer, std::string* message);

}  // namespace mail
