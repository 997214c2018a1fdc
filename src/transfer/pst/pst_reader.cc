#include "transfer/pst/pst_reader.h"

#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <libbfio.h>
#include <libpff.h>

#include "base/bytes.h"

namespace transfer {
namespace {

// [MS-PST] §2.2.2.1: the lowest five bits of a node's id are its type.
constexpr std::uint32_t kNodeTypeMask = 0x1f;
constexpr std::uint32_t kFolderNode = 0x02;
constexpr std::uint32_t kMessageNode = 0x04;
// The store of an OST file does not name its top folder, which always has this id.
constexpr std::uint32_t kTopFolderOfOst = 0x2142;

// Owns an object of libpff or libbfio. Their calls return 1 for success, 0 for "there is none" and -1 for an error.
template <class Object, auto kFree>
class PffHandle {
 public:
  PffHandle() = default;
  ~PffHandle() {
    if (object_ != nullptr) kFree(&object_, nullptr);
  }
  PffHandle(const PffHandle&) = delete;
  PffHandle& operator=(const PffHandle&) = delete;

  Object* get() const { return object_; }
  Object** out() { return &object_; }

 private:
  Object* object_ = nullptr;
};
using PffItem = PffHandle<libpff_item_t, libpff_item_free>;

std::uint32_t FindTopFolder(libpff_file_t* file, libpff_item_t* root);
bool WalkPstFolder(libpff_file_t* file, libpff_item_t* folder, std::uint32_t depth, std::uint32_t top,
                   const std::function<void(const PstItem&)>& take);
bool WalkPstOrphans(libpff_file_t* file, std::uint32_t top, const std::function<void(const PstItem&)>& take);
void AddPstMessage(libpff_file_t* file, libpff_item_t* message, std::uint32_t depth, PstItem* item);
void AddPstAttachment(libpff_file_t* file, libpff_item_t* attachment, std::uint32_t depth, PstItem* item);
PstObject ReadPstObject(libpff_item_t* item, int row, PstObject::Kind kind, std::uint32_t depth);
bool AddPstProperty(libpff_record_entry_t* entry, PstObject* object);
std::optional<Pid> IdOfNamedProperty(libpff_record_entry_t* entry);

}  // namespace

bool ReadPstItems(std::string_view file, const std::function<void(const PstItem&)>& take) {
  PffHandle<libbfio_handle_t, libbfio_handle_free> memory;
  PffHandle<libpff_file_t, libpff_file_free> pst;
  PffItem root;
  auto* const bytes = reinterpret_cast<std::uint8_t*>(const_cast<char*>(file.data()));
  const bool is_open = libbfio_memory_range_initialize(memory.out(), nullptr) == 1 &&
                       libbfio_memory_range_set(memory.get(), bytes, file.size(), nullptr) == 1 &&
                       libpff_file_initialize(pst.out(), nullptr) == 1 &&
                       libpff_file_open_file_io_handle(pst.get(), memory.get(), LIBPFF_OPEN_READ, nullptr) == 1 &&
                       libpff_file_get_root_folder(pst.get(), root.out(), nullptr) == 1;
  if (!is_open) return false;
  const std::uint32_t top = FindTopFolder(pst.get(), root.get());
  return WalkPstFolder(pst.get(), root.get(), 0, top, take) && WalkPstOrphans(pst.get(), top, take);
}

namespace {

std::uint32_t NodeIdOf(libpff_item_t* item) {
  std::uint32_t id = 0;
  libpff_item_get_identifier(item, &id, nullptr);
  return id;
}

// The root stands in for a top folder that cannot be found, so that no mail counts as hidden.
std::uint32_t FindTopFolder(libpff_file_t* file, libpff_item_t* root) {
  constexpr std::size_t kBytesBeforeNodeId = 20;  // [MS-PST] §2.4.3.2.
  std::uint32_t id = kTopFolderOfOst;
  if (PffItem store; libpff_file_get_message_store(file, store.out(), nullptr) == 1) {
    const PstObject properties = ReadPstObject(store.get(), 0, PstObject::Kind::kFolder, 0);
    base::Decoder entry(properties.Bytes(Pid::kTopFolderEntry));
    entry.Raw(kBytesBeforeNodeId);
    if (const std::uint32_t named = entry.U32(); entry.ok()) id = named;
  }
  PffItem top;
  return libpff_file_get_item_by_identifier(file, id, top.out(), nullptr) == 1 ? id : NodeIdOf(root);
}

// Children are found by the tree of nodes, which still has them when a folder's tables are damaged. The folder's own
// count shows whether messages are missing.
bool WalkPstFolder(libpff_file_t* file, libpff_item_t* folder, std::uint32_t depth, std::uint32_t top,
                   const std::function<void(const PstItem&)>& take) {
  const auto kind = NodeIdOf(folder) == top ? PstObject::Kind::kTopFolder : PstObject::Kind::kFolder;
  PstObject own = ReadPstObject(folder, 0, kind, depth);
  int count = 0;
  if (depth == PstItem::kFolderDepthMax || libpff_item_get_number_of_sub_items(folder, &count, nullptr) != 1)
    own.is_damaged = true;
  take({.objects = {std::move(own)}});
  std::vector<int> subfolders;
  for (int i = 0; i < count; ++i) {
    PffItem child;
    if (libpff_item_get_sub_item(folder, i, child.out(), nullptr) != 1) continue;
    const std::uint32_t type = NodeIdOf(child.get()) & kNodeTypeMask;
    if (type == kFolderNode) subfolders.push_back(i);
    if (type != kMessageNode) continue;
    PstItem item;
    AddPstMessage(file, child.get(), 0, &item);
    take(item);
  }
  for (const int i : subfolders) {
    PffItem child;
    if (libpff_item_get_sub_item(folder, i, child.out(), nullptr) != 1) return false;
    if (!WalkPstFolder(file, child.get(), depth + 1, top, take)) return false;
  }
  return true;
}

// Items whose folder is lost are given as those of a folder beside the root, so that they are counted.
bool WalkPstOrphans(libpff_file_t* file, std::uint32_t top, const std::function<void(const PstItem&)>& take) {
  int count = 0;
  if (libpff_file_get_number_of_orphan_items(file, &count, nullptr) != 1) return false;
  for (int i = 0; i < count; ++i) {
    PffItem orphan;
    if (libpff_file_get_orphan_item_by_index(file, i, orphan.out(), nullptr) != 1) return false;
    const std::uint32_t type = NodeIdOf(orphan.get()) & kNodeTypeMask;
    if (type == kFolderNode && !WalkPstFolder(file, orphan.get(), 0, top, take)) return false;
    if (type != kMessageNode) continue;
    take({.objects = {{.kind = PstObject::Kind::kFolder}}});
    PstItem item;
    AddPstMessage(file, orphan.get(), 0, &item);
    take(item);
  }
  return true;
}

void AddPstMessage(libpff_file_t* file, libpff_item_t* message, std::uint32_t depth, PstItem* item) {
  const std::size_t own = item->objects.size();
  item->objects.push_back(ReadPstObject(message, 0, PstObject::Kind::kMessage, depth));
  PffItem recipients;
  int count = 0;
  const int found = libpff_message_get_recipients(message, recipients.out(), nullptr);
  if (found < 0 || (found == 1 && libpff_item_get_number_of_record_sets(recipients.get(), &count, nullptr) != 1))
    item->objects[own].is_damaged = true;
  for (int row = 0; row < count; ++row)
    item->objects.push_back(ReadPstObject(recipients.get(), row, PstObject::Kind::kRecipient, depth));
  count = 0;
  if (libpff_message_get_number_of_attachments(message, &count, nullptr) != 1) item->objects[own].is_damaged = true;
  for (int i = 0; i < count; ++i) {
    if (PffItem attachment; libpff_message_get_attachment(message, i, attachment.out(), nullptr) == 1) {
      AddPstAttachment(file, attachment.get(), depth, item);
    } else {
      item->objects[own].is_damaged = true;
    }
  }
}

std::optional<std::string> ReadOleObject(libpff_item_t* attachment) {
  size64_t size_bytes = 0;
  if (libpff_attachment_get_data_size(attachment, &size_bytes, nullptr) != 1) return std::nullopt;
  std::string bytes(size_bytes, '\0');
  const ssize_t read = libpff_attachment_data_read_buffer(attachment, reinterpret_cast<std::uint8_t*>(bytes.data()),
                                                          size_bytes, nullptr);
  return std::cmp_equal(read, size_bytes) ? std::optional(std::move(bytes)) : std::nullopt;
}

void AddPstAttachment(libpff_file_t* file, libpff_item_t* attachment, std::uint32_t depth, PstItem* item) {
  PstObject& own = item->objects.emplace_back(ReadPstObject(attachment, 0, PstObject::Kind::kAttachment, depth));
  const std::optional<std::uint32_t> method = own.Number(Pid::kAttachMethod);
  if (method == kAttachedOleObject) {
    // The property only points to the object.
    std::erase_if(own.properties, [](const PstProperty& property) { return property.id == Pid::kAttachData; });
    std::optional<std::string> bytes = ReadOleObject(attachment);
    if (!bytes) own.is_damaged = true;
    if (bytes) own.properties.push_back({.id = Pid::kAttachData, .bytes = *std::move(bytes)});
  }
  if (method != kAttachedMessage || depth == PstItem::kMessageDepthMax) return;
  // The id of an attached message need only be unique within its attachment, but libpff looks among the folders first.
  // A missing message is reported; another one in its place would not be noticed.
  const std::uint32_t id = base::Decoder(own.Bytes(Pid::kAttachData)).U32();
  if (PffItem other; libpff_file_get_item_by_identifier(file, id, other.out(), nullptr) == 1) return;
  if (PffItem message; libpff_attachment_get_item(attachment, message.out(), nullptr) == 1)
    AddPstMessage(file, message.get(), depth + 1, item);
}

PstObject ReadPstObject(libpff_item_t* item, int row, PstObject::Kind kind, std::uint32_t depth) {
  PstObject object{.kind = kind, .depth = depth};
  PffHandle<libpff_record_set_t, libpff_record_set_free> entries;
  int count = 0;
  object.is_damaged = libpff_item_get_record_set_by_index(item, row, entries.out(), nullptr) != 1 ||
                      libpff_record_set_get_number_of_entries(entries.get(), &count, nullptr) != 1;
  for (int i = 0; i < count; ++i) {
    PffHandle<libpff_record_entry_t, libpff_record_entry_free> entry;
    if (libpff_record_set_get_entry_by_index(entries.get(), i, entry.out(), nullptr) != 1 ||
        !AddPstProperty(entry.get(), &object)) {
      object.is_damaged = true;
    }
  }
  return object;
}

// Returns false if the property cannot be read.
bool AddPstProperty(libpff_record_entry_t* entry, PstObject* object) {
  std::uint32_t number = 0;
  std::uint32_t type = 0;
  std::size_t size_bytes = 0;
  if (libpff_record_entry_get_entry_type(entry, &number, nullptr) != 1) return true;
  const std::optional<Pid> id =
      number < std::to_underlying(Pid::kFirstNamed) ? static_cast<Pid>(number) : IdOfNamedProperty(entry);
  if (!id) return true;
  if (libpff_record_entry_get_value_type(entry, &type, nullptr) != 1 ||
      libpff_record_entry_get_data_size(entry, &size_bytes, nullptr) < 0) {
    return false;
  }
  if (size_bytes == 0) return true;
  std::string bytes(size_bytes, '\0');
  if (libpff_record_entry_get_data(entry, reinterpret_cast<std::uint8_t*>(bytes.data()), size_bytes, nullptr) != 1)
    return false;
  object->properties.push_back({.id = *id, .type = static_cast<std::uint16_t>(type), .bytes = std::move(bytes)});
  return true;
}

// Returns nothing for those that no mail needs. The sets are told apart by the first four bytes of their GUIDs
// ([MS-OXPROPS] §1.3.2).
std::optional<Pid> IdOfNamedProperty(libpff_record_entry_t* entry) {
  constexpr std::uint32_t kPublicStrings = 0x00020329;
  constexpr std::uint32_t kAppointment = 0x00062002;
  libpff_name_to_id_map_entry_t* name = nullptr;  // The file owns it.
  std::array<std::uint8_t, 16> guid{};
  if (libpff_record_entry_get_name_to_id_map_entry(entry, &name, nullptr) != 1 ||
      libpff_name_to_id_map_entry_get_guid(name, guid.data(), guid.size(), nullptr) != 1) {
    return std::nullopt;
  }
  const auto set = base::LoadLe<std::uint32_t>(guid.data());
  if (std::array<std::uint8_t, 32> text{};
      set == kPublicStrings &&
      libpff_name_to_id_map_entry_get_utf8_string(name, text.data(), text.size() - 1, nullptr) == 1 &&
      std::string_view(reinterpret_cast<const char*>(text.data())) == "Keywords") {
    return Pid::kCategories;
  }
  std::uint32_t number = 0;
  if (set != kAppointment || libpff_name_to_id_map_entry_get_number(name, &number, nullptr) != 1) return std::nullopt;
  if (number == 0x8208) return Pid::kLocation;
  if (number == 0x820d) return Pid::kStartTime;
  if (number == 0x820e) return Pid::kEndTime;
  return std::nullopt;
}

}  // namespace
}  // namespace transfer
