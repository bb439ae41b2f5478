package demo

import (
	"context"
	"crypto/sha256"
	"fmt"
	"slices"

	"session-manager/bench/emulator/phone"
	"session-manager/bench/testkit"
	"session-manager/bench/testkit/samples"
	"session-manager/bench/testkit/upload"
)

// sendSpreadsheet uploads an .xlsx the way curl does, without a useful type, and checks what the recipient's phone gets.
func (d *demo) sendSpreadsheet(ctx context.Context, f *figures) error {
	const name = "prices.xlsx"
	workbook := samples.XLSX([]string{"Product", "Price"}, []string{"Coffee", "3.50"}, []string{"Tea", "2.80"})
	body, err := upload.File(friend, name, workbook)
	if err != nil {
		return err
	}
	request := upload.Request{Cliente: d.exampleAccount().cliente, Key: "spreadsheet", Body: body}
	id, err := upload.NewClient(0).Send(ctx, request, d.runningURL())
	if err != nil {
		return err
	}
	var got phone.File
	err = testkit.Await(ctx, name+" on phone "+friend, func(ctx context.Context) (bool, string, error) {
		inbox, err := d.cluster.Emulator.Inbox(ctx, friend)
		i := slices.IndexFunc(inbox, func(m phone.Message) bool { return m.ID == id && m.File != nil })
		if i >= 0 {
			got = *inbox[i].File
		}
		return i >= 0, "not received", err
	})
	if err != nil {
		return err
	}
	sum := fmt.Sprintf("%x", sha256.Sum256(workbook))
	want := phone.File{Filename: name, Mimetype: samples.XLSXType, Size: int64(len(workbook)), SHA256: sum}
	if got != want {
		return fmt.Errorf("the phone got %+v, want %+v", got, want)
	}
	f.add("uploaded as application/octet-stream; the phone received %s as %s, all %d bytes intact", got.Filename, got.Mimetype, got.Size)
	return nil
}
