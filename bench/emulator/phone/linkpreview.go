package phone

// LinkPreview is the card that a phone shows above a text with a link. Its small picture is Content.Thumbnail.
type LinkPreview struct {
	URL         string `json:"url"` // as it occurs in the text
	Title       string `json:"title"`
	Description string `json:"description,omitempty"`
	// Image is the large picture, if the phone could download it. Its Width and Height are what the message declares.
	Image *File `json:"image,omitempty"`
}
