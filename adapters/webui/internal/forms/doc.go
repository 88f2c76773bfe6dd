// Package forms builds and reads the forms of the pages. A [TransitionForm] collects the input for a move of a case, and
// [Inputs] ask any other questions.
package forms
