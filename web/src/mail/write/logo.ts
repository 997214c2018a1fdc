// Scales an image down until it suits a signature.
import { isSafeImageType } from "../read/references";

/** A banner of up to this size stays as it is, if its file is small enough. */
const KEPT_PIXELS_MAX = 600;
const [WIDTH_MAX, HEIGHT_MAX] = [400, 160];
const SHRINKING = 0.8;
const JPEG_QUALITY = 0.88;

/** PNG keeps edges sharp and the background clear. JPEG is for what is too large then, and has no clear pixel. */
async function encodings(image: ImageBitmap, scale: number): Promise<Blob[]> {
  const [width = 1, height = 1] = [image.width, image.height].map((side) => Math.max(1, Math.round(side * scale)));
  const canvas = new OffscreenCanvas(width, height);
  const context = canvas.getContext("2d");
  if (!context) throw new Error("no canvas");
  context.imageSmoothingQuality = "high";
  context.drawImage(image, 0, 0, width, height);
  const isOpaque = context.getImageData(0, 0, width, height).data.every((value, at) => at % 4 < 3 || value === 255);
  const types = isOpaque ? ["image/png", "image/jpeg"] : ["image/png"];
  return Promise.all(types.map((type) => canvas.convertToBlob({ type, quality: JPEG_QUALITY })));
}

async function scaled(file: Blob, bytesMax: number): Promise<Blob> {
  const image = await createImageBitmap(file);
  const { width, height } = image;
  if (isSafeImageType(file.type) && file.size <= bytesMax && Math.max(width, height) <= KEPT_PIXELS_MAX) return file;
  for (let scale = Math.min(1, WIDTH_MAX / width, HEIGHT_MAX / height); ; scale *= SHRINKING) {
    // Half of the room is left for a second image.
    const fitting = (await encodings(image, scale)).find(({ size }) => size <= bytesMax / 2);
    if (fitting) return fitting;
  }
}

/** The file itself if it needs no change, or if the browser cannot read it. */
export const fittedLogo = (file: Blob, bytesMax: number) => scaled(file, bytesMax).catch(() => file);
