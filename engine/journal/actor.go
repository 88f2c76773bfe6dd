package journal

// Actors that are not officers. No officer can act under one of these ids.
const (
	// Engine is the actor of timers and automatic moves.
	Engine = ""
	// Applicant is the applicant of the case or their representative.
	Applicant = "applicant"
	// Parent is the parent case.
	Parent = "parent"
	// Program is the program that does the task of the case's state.
	Program = "program"
)

// IsPerson reports whether an actor sends commands: an officer, the applicant or a program.
func IsPerson(actor string) bool { return actor != Engine && actor != Parent }

// IsOfficer reports whether an actor is a member of staff.
func IsOfficer(actor string) bool { return IsPerson(actor) && actor != Applicant && actor != Program }

// Channel tells how a command arrived and how its sender was authenticated. It is empty
// for the engine's own commands and for those of a program that embeds the engine.
type Channel string

// The channels.
const (
	ChannelSignIn      Channel = "sign-in"      // a person, at a page of the server
	ChannelToken       Channel = "token"        // a program, on behalf of a person
	ChannelService     Channel = "service"      // a program that says for whom it acts
	ChannelReceipt     Channel = "receipt"      // whoever has the code on the applicant's slip
	ChannelCommandLine Channel = "command line" // anybody who can open the database
)
