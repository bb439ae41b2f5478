// Package readme runs the examples in README.md and in router/docs/*.md against the emulator. It contains only tests.
// To check one page:
//
//	TEST_FULL=1 go test ./bench/readme -run 'TestPages/^sending.md$' -v
//
// With -v, the test logs what each block printed, so that you can copy real responses into the page.
//
// # What a page starts with
//
// Each page gets its own directory, emulator and node. The node listens at http://127.0.0.1:3001 and has no API keys.
// Account 51 is linked to 5491100000051, and account 52 is not linked. The phones 5491100000001 (Ana) and 5491100000002
// (Ben) exist, and $EMULATOR is the URL of the emulator's API. The ports 3001, 3002, 4000 and 8080 are replaced with free ones.
// A server on port 8080, which also stands in for https://app.example and https://hub.example, responds with 204.
//
// The directory is also $HOME. It contains the Makefile, bin (which is on $PATH), and the sample files photo.jpg,
// video.mp4, voice.ogg, sticker.webp and invoice.pdf. A page that needs a file to convert makes it with ffmpeg, in a hidden step.
//
// # Blocks
//
//   - sh blocks run in order under bash -e. Variables, functions and the working directory carry over. A block fails if a
//     command fails, if curl gets a status of 400 or above, or if it prints "error":true. The function "retry COMMAND..."
//     repeats a command until it succeeds.
//   - A json block that follows an sh block, with at most one paragraph between them, is its response: every field in it must
//     occur at the same path in the output. If it has an "error" field, the request may fail. To show other JSON there, fence
//     it as jsonc.
//   - A js or python block that reads WEBHOOK_SECRET is a webhook receiver on port 8080. It must print the text of an incoming
//     message, and respond to a forged signature with 401.
//   - Other blocks, such as console, are not run.
//
// # Pages that start their own node
//
// A line that runs "session-manager serve", "session-manager cluster" or "make run" is started as if in another terminal,
// after the previous server has been stopped. Such a page gets no node and no linked account from the test. The server
// connects to the test's emulator unless it has the flag --emulator. The test scans the code of "session-manager pair 51".
//
// # Hidden steps
//
// HTML comments at the start of a line add steps that the reader doesn't see:
//
//	<!-- test: curl $EMULATOR/phones/5491100000001/messages -d '{"to":"5491100000051","text":"Hi"}' -->
//	<!-- test-flags: --send-pace 1s -->
//	<!-- test-keys -->
//
// The first runs like an sh block. The second adds flags to the page's node. The third gives the node API keys: $OPERATOR_KEY
// is an operator's key, and $KEY covers all accounts.
package readme
