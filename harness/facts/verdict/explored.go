package verdict

// Explored is what the trials of a test have added to a finding of a run. The finding stands without it.
type Explored struct {
	Check  string      `json:"check"` // of the finding
	Route  string      `json:"route,omitempty"`
	Cause  string      `json:"cause"`
	Fault  string      `json:"fault,omitempty"` // that struck, and where
	Places []CodePlace `json:"places,omitempty"`
	Page   string      `json:"page"` // with the steps, from the folder of the suite
}

// CodePlace is where the code sends a statement. The stack of the service says so, or else a comment of sqlcommenter or
// of Rails' query tags.
type CodePlace struct {
	Step    int    `json:"step,omitempty"`    // of a schedule, from 1; 0 if the report shows none
	File    string `json:"file,omitempty"`    // as the service names it; "" if only the handler is known
	Line    int    `json:"line,omitempty"`    // 0 if it is not known
	Handler string `json:"handler,omitempty"` // controller and action, job, or route
	Text    string `json:"text,omitempty"`    // of the line; "" if it is not known
	Caller  string `json:"caller,omitempty"`  // as in src/routes.ts:12; "" if it is not known
}
