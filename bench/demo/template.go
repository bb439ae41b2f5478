package demo

import (
	"bytes"
	"context"
	"fmt"
	"io"
	"net/http"

	"session-manager/bench/emulator/phone"
)

const (
	billText     = "Your bill for March is attached."
	billTemplate = `{"templateMessage":{"hydratedTemplate":{"hydratedContentText":"` + billText + `",
		"documentMessage":{"directPath":"bill"}}}}`
	billPDF = "%PDF-1.4\n1 0 obj<</Type/Catalog/Pages 2 0 R>>endobj\n2 0 obj<</Type/Pages/Kids[3 0 R]/Count 1>>endobj\n" +
		"3 0 obj<</Type/Page/Parent 2 0 R/MediaBox[0 0 595 842]>>endobj\ntrailer<</Root 1 0 R>>\n%%EOF\n"
)

// receiveTemplate has a phone send a business template with a PDF. It checks the text that the webhook gets, and downloads the file.
func (d *demo) receiveTemplate(ctx context.Context, f *figures) error {
	a := d.exampleAccount()
	id, err := d.cluster.Emulator.Write(ctx, friend, phone.SendRequest{
		To: a.number, Raw: []byte(billTemplate),
		Files: map[string]phone.Attachment{"bill": {Data: []byte(billPDF), Mimetype: "application/pdf", Filename: "bill.pdf"}},
	})
	if err != nil {
		return err
	}
	if _, err := d.waitWebhook(ctx, id); err != nil {
		return err
	}
	event, _ := d.webhook.Message(id)
	if event.Caption != billText || event.MediaURL == "" {
		return fmt.Errorf("the event has the caption %q and the media.url %q, want %q and a URL", event.Caption, event.MediaURL, billText)
	}
	pdf, err := d.download(ctx, a, event.MediaURL)
	if err != nil {
		return err
	}
	if !bytes.Equal(pdf, []byte(billPDF)) {
		return fmt.Errorf("the %d bytes at %s differ from the %d that were sent", len(pdf), event.MediaURL, len(billPDF))
	}
	f.add("the event's caption is %q; its media.url serves the PDF, all %d bytes intact", event.Caption, len(pdf))
	return nil
}

// download returns the file at the path of an event's media.url.
func (d *demo) download(ctx context.Context, a account, path string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, d.runningURL()+path, nil)
	if err != nil {
		return nil, err
	}
	request.Header.Set("X-Cliente-Id", a.cliente.String())
	request.Close = true // don't keep the connection: a later step kills a node
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	body, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("GET %s: %s: %s", path, response.Status, body)
	}
	return body, err
}
