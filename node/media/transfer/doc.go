// Package transfer uploads files to WhatsApp's media hosts and downloads them. The hosts store files encrypted, with a
// key that only the message contains.
//
//	encrypted, err := transfer.Encrypt(ctx, transfer.Image, file, file) // in place
//	sent, err := client.Upload(ctx, connect, encrypted)                 // the file's attributes for the message
//	err = client.Download(ctx, hosts, sent, another)
//
// Before it returns an error, a Client tries other hosts, resumes after broken connections and renews an expired upload
// authorization, without sending a file twice. Memory use doesn't depend on the size of a file.
package transfer
