// Package eventlogtest tells whether the bytes of an event log are what the
// standards ask for. It reads them with the decoders of Go's library and
// shares no code with the readers and writers it judges. And it writes logs of any
// size, to measure readers with.
//
//	if err := eventlogtest.CheckXES(file); err != nil {
//		t.Error(err)
//	}
package eventlogtest
