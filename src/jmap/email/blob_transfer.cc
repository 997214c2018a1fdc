#include "jmap/email/blob_transfer.h"

#include <algorithm>
#include <functional>
#include <memory>
#include <utility>

#include "base/utf8.h"
#include "jmap/api/standard_methods.h"
#include "jmap/email/blob_reader.h"
#include "jmap/email/download_headers.h"
#include "mailboxes/uploads.h"
#include "net/http/target.h"

namespace jmap {
namespace {

using async::Task;
using net::http::Response;

constexpr std::string_view kDefaultBlobType = "application/octet-stream";
constexpr std::size_t kFileNameBytesMax = 1000;
// RFC 8620 §6.2 allows an empty name, which no parameter of a route matches.
constexpr std::string_view kNamelessDownloadPath = kDownloadPath.substr(0, kDownloadPath.rfind('{'));

// Borrows the reader.
class BlobStream : public net::http::BodyStream {
 public:
  explicit BlobStream(mailboxes::MessageReader* blob = nullptr) : blob_(blob) {}

  std::optional<std::uint64_t> size_bytes() const override { return blob_->size_bytes(); }
  Task<base::Result<std::string>> Read() override {
    if (offset_ == blob_->size_bytes()) co_return std::string();
    ASSIGN_OR_CO_RETURN(std::string piece, co_await blob_->Piece(offset_, blob_->size_bytes() - offset_));
    offset_ += piece.size();
    co_return piece;
  }

 protected:
  mailboxes::MessageReader* blob_;

 private:
  std::uint64_t offset_ = 0;
};

// ---- Uploads ----

// A client that breaks off is no failure of the server. Borrows the stream and the lease.
class ClientStream final : public net::http::BodyStream {
 public:
  ClientStream(net::http::BodyStream* body, const budget::Lease* memory) : body_(body), memory_(memory) {}

  std::optional<std::uint64_t> size_bytes() const override { return body_ != nullptr ? body_->size_bytes() : 0; }
  Task<base::Result<std::string>> Read() override {
    if (body_ == nullptr) co_return std::string();
    CO_RETURN_IF_ERROR(memory_->CheckInTime());
    base::Result<std::string> piece = co_await body_->Read();
    if (!piece) co_return base::Error(base::Errc::kInvalid, piece.error().message());
    co_return piece;
  }

 private:
  net::http::BodyStream* body_;  // Null: the request has no body.
  const budget::Lease* memory_;
};

// Returns its "blobId" and "size". Errors: tooLarge, and those of the stream and the store.
Task<Outcome<json::object>> StoreUpload(Context* context, net::http::BodyStream* stream) {
  const std::uint64_t bytes_max = std::min(context->limits().upload_bytes_max, store::kUploadBytesMax);
  const std::uint64_t announced = stream->size_bytes().value_or(0);
  if (announced > bytes_max) co_return Failure("tooLarge");
  const mailboxes::Uploads uploads(&context->mailboxes());
  CO_RETURN_IF_ERROR(uploads.Admit(announced));
  replog::BodyWriter writer = uploads.NewBody();
  writer.Expect(announced);
  for (;;) {
    ASSIGN_OR_CO_RETURN(const std::string piece, co_await stream->Read());
    if (piece.empty()) break;
    if (writer.size_bytes() + piece.size() > bytes_max) co_return Failure("tooLarge");
    CO_RETURN_IF_ERROR(co_await writer.Write(piece));
  }
  const std::uint64_t size_bytes = writer.size_bytes();
  ASSIGN_OR_CO_RETURN(replog::Body body, co_await writer.Finish());
  ASSIGN_OR_CO_RETURN(const std::uint64_t number, co_await uploads.Add(std::move(body)));
  co_return json::object{{"blobId", FormatBlobId({.root = number})}, {"size", size_bytes}};
}

Task<Outcome<json::object>> ReceiveUpload(Context* context, budget::Lease* memory, net::http::Request* request) {
  ASSIGN_OR_CO_RETURN(const Account* const account,
                      co_await context->FindAccount(request->path_parameters["accountId"]));
  std::string type(request->headers.Get("Content-Type"));
  if (type.empty()) type = kDefaultBlobType;
  if (!IsMediaType(type)) co_return InvalidArguments("Content-Type is no media type");
  ClientStream body(request->body_stream, memory);
  const std::uint64_t writer_bytes = budget::MemoryOfWriter(body.size_bytes().value_or(UINT64_MAX));
  CO_RETURN_IF_ERROR(co_await memory->Hold(memory->bytes() + writer_bytes, budget::Taking::kAsBuffers));
  ASSIGN_OR_CO_RETURN(json::object upload, co_await StoreUpload(context, &body));
  upload["accountId"] = account->id;
  upload["type"] = type;
  co_return upload;
}

Task<Response> ServeUpload(const Api* api, const Login* login, budget::Lease* memory, net::http::Request request) {
  Context context(api, login);
  const Outcome<json::object> upload = co_await ReceiveUpload(&context, memory, &request);
  // RFC 8620 §6.1 names no status, and aerc takes 201 for an error.
  if (upload) co_return JsonResponse(200, *upload);
  const bool is_too_large = upload.error().type() == "tooLarge";
  co_return ProblemResponse(is_too_large ? LimitProblem("maxSizeUpload", 413) : ProblemOf(*login, upload.error()));
}

// ---- Downloads ----

// It owns what the blob is read through, because it outlives the request's handler.
class Download final : public BlobStream {
 public:
  Download(const Api* api, const Login* login, budget::Lease* memory) : memory_(memory), context_(api, login, memory) {}

  Task<Outcome<>> Open(std::string account_id, std::string blob_id) {
    ASSIGN_OR_CO_RETURN(const Account* const account, co_await context_.FindAccount(std::move(account_id)));
    BlobReader& blobs = blobs_.emplace(&context_, account);
    ASSIGN_OR_CO_RETURN(blob_, co_await blobs.Open(std::move(blob_id)));
    memory_->ShrinkTo(budget::Lease::kRequestBytes + blobs.memory_bytes());
    co_return Outcome<>();
  }

 private:
  budget::Lease* memory_;
  Context context_;
  std::optional<BlobReader> blobs_;
};

std::string TypeOfDownload(std::string_view target) {
  constexpr std::size_t kParametersMax = 16;
  for (auto& [name, type] : net::http::ParseQuery(target, kParametersMax)) {
    if (name != "type" || type.empty()) continue;
    // Some clients do not escape the '+' of "image/svg+xml", which then reads as a space.
    if (!type.contains(';')) std::ranges::replace(type, ' ', '+');
    return type;
  }
  return std::string(kDefaultBlobType);
}

// The console has the same origin, so a blob must never be shown as a page, or run as a script or a style of one.
Task<Outcome<Response>> OpenDownload(const Api* api, const Login* login, budget::Lease* memory,
                                     net::http::Request* request) {
  const std::string type = TypeOfDownload(request->target);
  const std::string name(base::CutText(request->path_parameters["name"], kFileNameBytesMax));
  if (!IsMediaType(type)) co_return InvalidArguments("type is no media type");
  const std::string_view use = request->headers.Get("Sec-Fetch-Dest");
  if (use == "script" || use == "style" || use.ends_with("worker") || use.ends_with("worklet"))
    co_return Failure("forbidden", "a blob cannot be loaded as code");
  auto download = std::make_unique<Download>(api, login, memory);
  CO_RETURN_IF_ERROR(
      co_await download->Open(request->path_parameters["accountId"], request->path_parameters["blobId"]));
  co_return Response{.headers = {{"Content-Type", type},
                                 {"Content-Disposition", AttachmentNamed(name)},
                                 {"Content-Security-Policy", "sandbox; default-src 'none'"},
                                 {"Cache-Control", "private, immutable, max-age=31536000"},
                                 {"Vary", "Sec-Fetch-Dest"}},
                     .body_stream = std::move(download)};
}

Task<Response> ServeDownload(const Api* api, const Login* login, budget::Lease* memory, net::http::Request request) {
  Outcome<Response> response = co_await OpenDownload(api, login, memory, &request);
  co_return response ? *std::move(response) : ProblemResponse(ProblemOf(*login, response.error()));
}

// ---- Blob/copy ----

// The copies of one call together must fit, or the last ones would push out the first.
Task<Outcome<json::object>> CopyBlob(Context* context, BlobReader* blobs, std::string id, std::uint64_t* bytes_left) {
  ASSIGN_OR_CO_RETURN(mailboxes::MessageReader* const blob, co_await blobs->Open(std::move(id)));
  if (blob->size_bytes() > *bytes_left)
    co_return Failure("overQuota", "the blobs are larger than a user's uploads may be");
  *bytes_left -= blob->size_bytes();
  BlobStream stream(blob);
  co_return co_await StoreUpload(context, &stream);
}

Task<Reply> CopyBlobs(Call* call) {
  ObjectReader& arguments = call->arguments;
  arguments.Require("fromAccountId");
  arguments.Require("blobIds");
  const std::optional<std::string> from_id = arguments.Id("fromAccountId");
  const std::vector<std::string> ids = arguments.Ids("blobIds").value_or(std::vector<std::string>());
  CO_RETURN_IF_ERROR(arguments.Finish());
  if (ids.size() > std::min(call->context->limits().set_objects_max, store::kBlobsMax))
    co_return Failure("requestTooLarge", "more than maxObjectsInSet blobs");
  ASSIGN_OR_CO_RETURN(const Account* const from, co_await FindFromAccount(call, from_id.value_or("")));
  BlobReader blobs(call->context, from);
  std::uint64_t bytes_left = store::kUploadBytesMax;
  json::object copied;
  json::object not_copied;
  for (const std::string& id : ids) {
    if (copied.contains(id) || not_copied.contains(id)) continue;
    const Outcome<json::object> copy = co_await CopyBlob(call->context, &blobs, id, &bytes_left);
    if (!copy && copy.error().cause() && IsInternal(*copy.error().cause())) co_return copy.error();
    if (copy) copied[id] = copy->at("blobId");
    if (!copy) not_copied[id] = copy.error().ToSetError();
  }
  const auto or_null = [](json::object map) { return map.empty() ? json::value() : json::value(std::move(map)); };
  co_return json::object{{"fromAccountId", from->id},
                         {"accountId", call->account->id},
                         {"copied", or_null(std::move(copied))},
                         {"notCopied", or_null(std::move(not_copied))}};
}

}  // namespace

void AddBlobTransfer(Api* api) {
  api->Add(Endpoint{"POST", kUploadPath, Activity::kUpload, std::bind_front(ServeUpload, api)});
  for (const std::string_view path : {kDownloadPath, kNamelessDownloadPath})
    api->Add(Endpoint{"GET", path, Activity::kDownload, std::bind_front(ServeDownload, api)});
  api->Add(Method{"Blob/copy", kCoreCapability, Method::Access::kWrites, CopyBlobs});
}

}  // namespace jmap
