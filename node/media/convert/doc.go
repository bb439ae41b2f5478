// Package convert turns an ordinary file into one that phones show as the requested type. Start at Converter.Prepare.
//
// Prepare changes as little as it can:
//
//   - A document is never changed. Neither is a file that is already right, except that package scrub hides the location and other private
//     metadata of pictures and videos.
//   - A video whose codecs are right is remuxed, which is quick and loses nothing. An MP4 that package inspect accepts may still have the
//     wrong codecs, so ffprobe examines every video. If such an MP4 can't be improved, it is sent as it is, as on a node without ffmpeg.
//   - Audio that package inspect accepts is encoded only if its codec, its channels or its length would be wrong on a phone.
//   - Any other file is encoded by ffmpeg: see audio.go, picture.go and video.go. ffmpeg can't read HEIC, so heif-convert decodes that
//     first (heif.go).
//
// The programs parse untrusted files, so they run under package confine, and see only two nameless files from the spool. The input's
// format is identified here and passed to ffmpeg, which would otherwise follow playlists. The output isn't trusted either: ffmpeg reports
// success after it has skipped most of a damaged file, so the result must pass inspection and be as long as the input.
//
// The caller decides how many programs run at once. Each step asks for a slot in a Lane, so that quick steps don't wait for long ones.
package convert
