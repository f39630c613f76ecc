// Remove location data from videos, by overwriting the metadata that a phone or a camera stores beside the frames.
// node/folkmoot/formats/locations/videos.py does the same for files that are attached in the terminal.
import { Allowance, Uncleanable } from "./unpacking.js";

const FIRST_BOX_TYPES = ["ftyp", "moov", "mdat", "wide", "free", "skip", "pnot"];
const METADATA_BOX_TYPES = ["udta", "meta", "uuid", "sefd", "free", "skip"];
const PLAIN_BOX_TYPES = "ftyp moov mdat wide pnot pdin moof mfra sidx styp beam loop mvhd iods mvex trak tkhd edts tref trgr tapt load mdia".split(" ");
const PLAIN_TRACK_TYPES = ["vide", "auxv", "soun", "tmcd"];

const kindAt = (video, at) => String.fromCharCode(...video.subarray(at, at + 4));
const numberAt = (video, at) => new DataView(video.buffer, video.byteOffset).getUint32(at);

export const isFilm = (video) => FIRST_BOX_TYPES.includes(kindAt(video, 4));

// A video is a sequence of boxes, each with its size and type.
function* boxes(video, from, end) {
  let at = from;
  while (at + 8 <= end) {
    let [size, inside] = [numberAt(video, at), at + 8];
    if (size === 1 && at + 16 <= end) [size, inside] = [numberAt(video, at + 8) * 2 ** 32 + numberAt(video, at + 12), at + 16];
    size ||= end - at;
    if (at + size > end || inside > at + size) throw new Uncleanable("film-place");
    yield { kind: kindAt(video, at + 4), at, inside, end: at + size };
    at += size;
  }
}

const find = (video, box, kind) => box && [...boxes(video, box.inside, box.end)].find((one) => one.kind === kind);

// Overwrite a box in place, because other boxes refer to the frames by their offsets in the file.
function clear(video, { at, inside, end }) {
  video.set([..."free"].map((letter) => letter.charCodeAt(0)), at + 4);
  video.fill(0, inside, end);
}

function clearMetadata(video, box) {
  for (const child of boxes(video, box.inside, box.end)) {
    if (METADATA_BOX_TYPES.includes(child.kind)) clear(video, child);
    else if (!PLAIN_BOX_TYPES.includes(child.kind)) throw new Uncleanable("file-place");
  }
}

// Yield the offset and size of each sample of a track.
function* samples(video, table) {
  const numbers = (kind) => {
    const box = find(video, table, kind), values = [];
    for (let at = box ? box.inside + 4 : 0; box && at + 4 <= box.end; at += 4) values.push(numberAt(video, at));
    return values;
  };
  const [fixedSize = 0, declaredCount = 0, ...sizes] = numbers("stsz"), [, ...runs] = numbers("stsc"), [, ...offsets64] = numbers("co64");
  const chunkOffsets = offsets64.length ? offsets64.flatMap((high, index) => (index % 2 ? [] : [high * 2 ** 32 + offsets64[index + 1]])) : numbers("stco").slice(1);
  const count = fixedSize ? declaredCount : Math.min(declaredCount, sizes.length);
  let [sample, run] = [0, 0];
  for (let [chunk, at] of chunkOffsets.entries()) {
    while (runs[3 * (run + 1)] <= chunk + 1) run += 1;
    for (let left = Math.min(runs[3 * run + 1] ?? 0, count - sample); left > 0; left -= 1) {
      const size = fixedSize || sizes[sample];
      if (at + size > video.length) return;
      yield [at, size];
      [at, sample] = [at + size, sample + 1];
    }
  }
}

// Some cameras record the location in a separate track, as sensor data or as subtitles.
const DATA_TRACK_TYPES = ["meta", "text", "sbtl", "subt"];
function clearMetadataTrack(video, track, isFragmented, allowance) {
  const media = find(video, track, "mdia"), handler = find(video, media, "hdlr");
  const kind = handler && kindAt(video, handler.inside + 8);
  if (PLAIN_TRACK_TYPES.includes(kind)) return;
  if (!DATA_TRACK_TYPES.includes(kind)) throw new Uncleanable("file-place");
  if (isFragmented) throw new Uncleanable("film-place");  // the track's table omits the samples in later fragments
  const table = find(video, find(video, media, "minf"), "stbl");
  for (const [at, size] of table ? samples(video, table) : []) {
    allowance.spend(size, 0);
    video.fill(0, at, at + size);
  }
  clear(video, track);
}

export function withoutPlace(video) {
  const allowance = new Allowance();
  allowance.size = video.length;  // samples that overlap could take hours to overwrite
  clearMetadata(video, { inside: 0, end: video.length });
  for (const box of boxes(video, 0, video.length)) {
    if (box.kind !== "moov") continue;
    clearMetadata(video, box);
    const isFragmented = Boolean(find(video, box, "mvex"));
    for (const track of boxes(video, box.inside, box.end)) {
      if (track.kind !== "trak") continue;
      clearMetadata(video, track);
      clearMetadataTrack(video, track, isFragmented, allowance);
    }
  }
  return video;
}
