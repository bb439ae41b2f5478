// Package docs embeds the user's manual, which package manual serves.
package docs

import "embed"

// Files holds the pages, and the files that they link to in this directory.
//
//go:embed *.md migrate/*.md *.png bot/bot.py bot/bot.ts bot/test_bot.py bot/express-app.ts bot/fastapi_app.py
var Files embed.FS
