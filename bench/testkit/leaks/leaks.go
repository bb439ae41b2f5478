// Package leaks lists the goroutines that libraries leave behind, so that every test package ignores the same ones when it checks for
// leaks.
package leaks

import "go.uber.org/goleak"

// Whatsmeow returns the goleak options for tests that run whatsmeow in their own process.
func Whatsmeow() []goleak.Option {
	return []goleak.Option{
		// The reader blocks forever if its client disconnects between reading a frame and handling it.
		goleak.IgnoreAnyFunction("go.mau.fi/whatsmeow/socket.(*FrameSocket).frameComplete"),
		// The handshake waits for 20 s even if the connection ends.
		goleak.IgnoreAnyFunction("go.mau.fi/whatsmeow.(*Client).doHandshake"),
		// These two use a context that is never canceled, so a query that is sent during a disconnect waits for 75 s.
		goleak.IgnoreAnyFunction("go.mau.fi/whatsmeow.(*Client).handleAppStateSyncKeyShare"),
		goleak.IgnoreAnyFunction("go.mau.fi/whatsmeow.(*Client).requestMissingAppStateKeys"),
	}
}

// WhatsmeowHistory returns the goleak option for tests whose plain whatsmeow clients download history. That loop exits after it has
// been idle for a minute. The product downloads history itself, so its tests don't need this option.
func WhatsmeowHistory() goleak.Option {
	return goleak.IgnoreAnyFunction("go.mau.fi/whatsmeow.(*Client).handleHistorySyncNotificationLoop")
}

// Fasthttp returns the goleak options for tests that use fasthttp. Its clock and cleaners sleep for seconds before they notice that they
// should exit.
func Fasthttp() []goleak.Option {
	return []goleak.Option{
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.updateServerDate.func1"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*HostClient).connsCleaner"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*Client).mCleaner"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*TCPDialer).tcpAddrsClean"),
		goleak.IgnoreAnyFunction("github.com/valyala/fasthttp.(*workerPool).Start.func2"),
	}
}
