package inspect

import (
	"mime"
	"path"
	"slices"
	"strings"
)

// family groups the formats that can't be told apart reliably by their first bytes. An .xlsx and a .jar are both in zipFamily.
type family uint8

const (
	otherFamily family = iota // binary, without a signature that is reliable enough to overrule the caller
	textFamily
	oleFamily // Office 97 to 2003, and encrypted files of later versions
	zipFamily
	gzipFamily
	pdfFamily
	jpegFamily
	pngFamily
	gifFamily
	webpFamily
	mp4Family // includes QuickTime and HEIF
	oggFamily
	matroskaFamily
)

// format is a file format.
type format struct {
	mimetype   string
	family     family
	extensions string // separated by spaces, the usual one first
}

// Media types that other files of the package refer to.
const (
	binaryType = "application/octet-stream"
	textType   = "text/plain"
	zipType    = "application/zip"
	officeXML  = "application/vnd.openxmlformats-officedocument."
	docxType   = officeXML + "wordprocessingml.document"
	xlsxType   = officeXML + "spreadsheetml.sheet"
	pptxType   = officeXML + "presentationml.presentation"
	docType    = "application/msword"
	xlsType    = "application/vnd.ms-excel"
)

// formats lists the formats that people send in chats. Package mime isn't used for this, because its results depend on the machine's
// /etc/mime.types. If several rows have the same extension, the first one counts.
var formats = []format{
	{"application/pdf", pdfFamily, ".pdf .ai"},
	{docxType, zipFamily, ".docx"},
	{xlsxType, zipFamily, ".xlsx"},
	{pptxType, zipFamily, ".pptx"},
	{officeXML + "wordprocessingml.template", zipFamily, ".dotx"},
	{officeXML + "spreadsheetml.template", zipFamily, ".xltx"},
	{officeXML + "presentationml.template", zipFamily, ".potx"},
	{officeXML + "presentationml.slideshow", zipFamily, ".ppsx"},
	{"application/vnd.ms-word.document.macroenabled.12", zipFamily, ".docm .dotm"},
	{"application/vnd.ms-excel.sheet.macroenabled.12", zipFamily, ".xlsm .xltm .xlam"},
	{"application/vnd.ms-excel.sheet.binary.macroenabled.12", zipFamily, ".xlsb"},
	{"application/vnd.ms-powerpoint.presentation.macroenabled.12", zipFamily, ".pptm .ppsm .potm .ppam"},
	{"application/vnd.oasis.opendocument.text", zipFamily, ".odt"},
	{"application/vnd.oasis.opendocument.spreadsheet", zipFamily, ".ods"},
	{"application/vnd.oasis.opendocument.presentation", zipFamily, ".odp"},
	{"application/vnd.oasis.opendocument.graphics", zipFamily, ".odg"},
	{"application/vnd.apple.pages", zipFamily, ".pages"},
	{"application/vnd.apple.numbers", zipFamily, ".numbers"},
	{"application/vnd.apple.pkpass", zipFamily, ".pkpass"},
	{"application/vnd.android.package-archive", zipFamily, ".apk"},
	{"application/vnd.google-earth.kmz", zipFamily, ".kmz"},
	{"application/epub+zip", zipFamily, ".epub"},
	{"application/java-archive", zipFamily, ".jar"},
	{zipType, zipFamily, ".zip"},
	{docType, oleFamily, ".doc"},
	{xlsType, oleFamily, ".xls .xlt"},
	{"application/vnd.ms-powerpoint", oleFamily, ".ppt .pps"},
	{"application/vnd.ms-outlook", oleFamily, ".msg"},
	{"application/gzip", gzipFamily, ".gz .tgz"},
	{"application/x-tar", otherFamily, ".tar"},
	{"application/x-7z-compressed", otherFamily, ".7z"},
	{"application/vnd.rar", otherFamily, ".rar"},
	{"application/x-bzip2", otherFamily, ".bz2"},
	{"application/x-xz", otherFamily, ".xz"},

	{textType, textFamily, ".txt .text .log"},
	{"text/csv", textFamily, ".csv"},
	{"text/tab-separated-values", textFamily, ".tsv"},
	{"text/html", textFamily, ".html .htm"},
	{"text/markdown", textFamily, ".md .markdown"},
	{"text/calendar", textFamily, ".ics"},
	{"text/vcard", textFamily, ".vcf"},
	{"text/xml", textFamily, ".xml"},
	{"application/xml", textFamily, ".xml"},
	{"text/rtf", textFamily, ".rtf"},
	{"application/rtf", textFamily, ".rtf"},
	{"text/css", textFamily, ".css"},
	{"text/javascript", textFamily, ".js .mjs"},
	{"text/vtt", textFamily, ".vtt"},
	{"application/x-subrip", textFamily, ".srt"},
	{"application/json", textFamily, ".json"},
	{"application/yaml", textFamily, ".yaml .yml"},
	{"application/sql", textFamily, ".sql"},
	{"application/x-ofx", textFamily, ".ofx"},
	{"application/gpx+xml", textFamily, ".gpx"},
	{"application/vnd.google-earth.kml+xml", textFamily, ".kml"},
	{"message/rfc822", textFamily, ".eml"},
	{"image/svg+xml", textFamily, ".svg"},

	{"image/jpeg", jpegFamily, ".jpg .jpeg .jpe .jfif"},
	{"image/png", pngFamily, ".png .apng"},
	{"image/gif", gifFamily, ".gif"},
	{"image/webp", webpFamily, ".webp"},
	{"image/heic", mp4Family, ".heic"},
	{"image/heif", mp4Family, ".heif"},
	{"image/avif", mp4Family, ".avif"},
	{"image/tiff", otherFamily, ".tiff .tif"},
	{"image/bmp", otherFamily, ".bmp"},
	{"image/vnd.adobe.photoshop", otherFamily, ".psd"},
	{"image/vnd.dwg", otherFamily, ".dwg"},

	{"video/mp4", mp4Family, ".mp4 .m4v"},
	{"video/quicktime", mp4Family, ".mov"},
	{"video/3gpp", mp4Family, ".3gp"},
	{"video/webm", matroskaFamily, ".webm"},
	{"video/matroska", matroskaFamily, ".mkv"},
	{"video/ogg", oggFamily, ".ogv"},
	{"video/mpeg", otherFamily, ".mpeg .mpg"},
	{"video/x-msvideo", otherFamily, ".avi"},
	{"audio/mp4", mp4Family, ".m4a"},
	{"audio/3gpp", mp4Family, ".3gp"},
	{"audio/webm", matroskaFamily, ".webm"},
	{"audio/ogg", oggFamily, ".ogg .oga .opus"},
	{"audio/mpeg", otherFamily, ".mp3"},
	{"audio/aac", otherFamily, ".aac"},
	{"audio/amr", otherFamily, ".amr"},
	{"audio/wav", otherFamily, ".wav"},
	{"audio/flac", otherFamily, ".flac"},
}

// extension returns the format's usual extension, or "".
func (f format) extension() string {
	usual, _, _ := strings.Cut(f.extensions, " ")
	return usual
}

// findFormat returns the first row of formats that matches.
func findFormat(matches func(format) bool) (format, bool) {
	if i := slices.IndexFunc(formats, matches); i >= 0 {
		return formats[i], true
	}
	return format{}, false
}

// formatOfName returns the format that a file name's extension indicates.
func formatOfName(name string) (format, bool) {
	extension := strings.ToLower(path.Ext(name))
	return findFormat(func(f format) bool { return slices.Contains(strings.Fields(f.extensions), extension) })
}

// formatOfType returns the format of a media type that has no parameters. It also recognizes the types that programmers invent from an
// extension, such as image/jpg and application/x-pdf.
func formatOfType(mimetype string) (format, bool) {
	if f, ok := findFormat(func(f format) bool { return f.mimetype == mimetype }); ok {
		return f, true
	}
	_, subtype, _ := strings.Cut(mimetype, "/")
	return formatOfName("." + strings.TrimPrefix(subtype, "x-"))
}

// defaultSubtypes are the subtypes that HTTP clients and servers fill in when they don't know a file's type.
var defaultSubtypes = []string{
	"octet-stream", "octetstream", "octet", "binary", "unknown", "download", "force-download", "attachment", "file", "save", "*",
	"www-form-urlencoded", "form-data", "ole-storage", "cdfv2", "msdownload",
}

// parseType splits a media type from its parameters. It returns "" for an invalid type, and for a default that carries
// no information.
func parseType(text string) (mimetype string, parameters map[string]string) {
	mimetype, parameters, _ = mime.ParseMediaType(text) // the type is returned even if a parameter is invalid
	_, subtype, ok := strings.Cut(mimetype, "/")
	subtype = strings.TrimPrefix(subtype, "x-")
	switch {
	case !ok || slices.Contains(defaultSubtypes, subtype):
		return "", parameters
	case subtype == "zip-compressed": // what Windows calls a ZIP file
		return zipType, parameters
	case subtype == "excel", subtype == "msexcel", subtype == "ms-excel": // common in export scripts, and unknown to phones
		return xlsType, parameters
	}
	return mimetype, parameters
}
