// Package eventlogtest checks that event logs conform to their standards, and generates
// logs of any size for benchmarks. It uses the standard library's decoders and shares no
// code with the readers and writers under test. It is not for production code.
//
//	if err := eventlogtest.CheckXES(file); err != nil {
//		t.Error(err)
//	}
package eventlogtest
