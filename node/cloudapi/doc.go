// Package cloudapi produces the IDs and webhook bodies of Meta's WhatsApp Cloud API, so that software written for that
// API works with this product. It doesn't talk to Meta's service. Start at Body. Package router/internal/cloud handles
// Cloud API requests.
package cloudapi
