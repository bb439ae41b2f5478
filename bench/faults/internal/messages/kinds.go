package messages

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"image"
	"image/jpeg"
	"time"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/faults/harness"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/samples"
	"session-manager/bench/testkit/upload"
)

// object is a JSON object.
type object = map[string]any

// oneOfEach returns a request body without a recipient for each message type that clients can send.
func oneOfEach() (map[string]object, error) {
	var picture bytes.Buffer
	if err := jpeg.Encode(&picture, image.NewGray(image.Rect(0, 0, 640, 480)), nil); err != nil {
		return nil, err
	}
	file := func(data []byte, name string) object { return object{"data": data, "filename": name} }
	voice := samples.OggOpus(100, 312)
	return map[string]object{
		"image":    {"caption": "look", "file": file(picture.Bytes(), "a.jpg")},
		"video":    {"caption": "look", "file": file(samples.MP4(640, 480, 3000), "a.mp4")},
		"document": {"caption": "read", "file": file([]byte("%PDF-1.4 hola"), "a.pdf")},
		"sticker":  {"file": file(samples.WebP(512, 512, false, 20_000), "a.webp")},
		"audio":    {"file": file(voice, "a.ogg")},
		"voice":    {"file": file(voice, "a.ogg")},
		"location": {"latitude": -34.6, "longitude": -58.4, "name": "Obelisco"},
		"contact":  {"contacts": []object{{"name": "Ana", "phone": harness.Friend(1)}}},
		"poll":     {"poll": object{"name": "When?", "options": []string{"now", "later"}}},
	}, nil
}

// kinds sends a message of each type to a phone, which validates it.
func kinds(ctx context.Context, fx *harness.Fixture, r *harness.Result) error {
	all, err := oneOfEach()
	if err != nil {
		return err
	}
	client, c := upload.NewClient(0), fx.Accounts[0]
	defer client.Close()
	ids := make(map[string]string) // by type
	for _, kind := range harness.SortedKeys(all) {
		all[kind]["to"], all[kind]["type"] = harness.FriendOf(c), kind
		text, err := json.Marshal(all[kind])
		if err != nil {
			return err
		}
		ids[kind], err = client.Send(ctx, upload.Request{Cliente: c, Key: kind, Body: upload.Text(text)}, fx.Balancer.URLs()...)
		if err != nil {
			r.Notes = append(r.Notes, fmt.Sprintf("%s: %v", kind, err))
		}
	}
	missing, problems, err := checkKinds(ctx, fx, harness.FriendOf(c), ids)
	if err != nil {
		return err
	}
	r.Record("message types", float64(len(all)), "")
	r.RequireZero("message types that did not arrive", len(missing))
	r.NoteAll("did not arrive: %s", missing)
	r.RequireZero("problems found by the phone", len(problems))
	r.NoteAll("the phone reports: %s", problems)
	return fx.Check(ctx, r, nil, 0)
}

// checkKinds returns the types that don't reach a phone's inbox in time, and the problems that the phone found in the
// others. ids maps each type to its message ID.
func checkKinds(ctx context.Context, fx *harness.Fixture, number string, ids map[string]string) (missing, problems []string, err error) {
	for end := time.Now().Add(harness.ArrivalTimeout); ; {
		inbox, err := fx.Emulator.Inbox(ctx, number)
		if err != nil {
			return nil, nil, err
		}
		missing, problems = compareKinds(inbox, ids)
		if len(missing) == 0 || time.Now().After(end) {
			return missing, problems, nil
		}
		if err := testkit.Sleep(ctx, harness.PollInterval); err != nil {
			return nil, nil, err
		}
	}
}

func compareKinds(inbox []phone.Message, ids map[string]string) (missing, problems []string) {
	shown := make(map[string]phone.Message)
	for _, m := range inbox {
		shown[m.ID] = m
	}
	for _, kind := range harness.SortedKeys(ids) {
		m, ok := shown[ids[kind]]
		if !ok || m.Type != kind {
			missing = append(missing, kind)
			continue
		}
		if m.Problem != "" {
			problems = append(problems, kind+": "+m.Problem)
		}
		if m.File != nil && m.File.Problem != "" {
			problems = append(problems, kind+": "+m.File.Problem)
		}
	}
	return missing, problems
}
