// Package casework serves an officer's daily work: the Counter, My work, and a case with its slips. They are one
// package because a refused move shows any of them again. It also serves the first screen of a demo.
package casework
