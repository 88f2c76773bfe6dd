// Package forms builds and parses the HTML forms of the web interface. The packages that implement the pages, such as
// casework, adminui and editor, call it.
//
// A [TransitionForm] collects the input for a command on a case, and gets its fields from the engine. [Inputs] builds
// all other forms, such as the administration forms. [Parse] reads a submitted form and stores its uploaded documents.
package forms
