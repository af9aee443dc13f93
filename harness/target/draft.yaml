# More fields: idemstorm help target-file. Try it out: idemstorm target check FILE
{{- range .Notes}}
# Check {{.}}
{{- end}}
version: 6
name: {{yaml .Name}}
{{- if .URL}}
url: [{{yaml .URL}}]   # with several processes, list them all
{{- if .Database}}
database: {url: {{yaml .Database}}}   # evidence.executions runs here
{{- end}}
{{- else}}
start:
  command: {{yaml .Command}}   # gets the URL of a temporary database in DATABASE_URL, and a port in PORT
{{- if .Env}}
  env: {{yaml .Env}}
{{- end}}
{{- if .Schema}}
schema: {{yaml .Schema}}   # creates the tables
{{- else}}
# schema: {file: schema.sql}   # creates the tables, if the service does not
{{- end}}
{{- end}}
{{- if .Endpoints}}
endpoints:   # {{"{{unique}}, {{number:1-9}} and {{choice:a|b}} are generated for each key"}}
{{- range .Endpoints}}
  {{yaml .Name}}:
    method: {{.Method}}
    path: {{yaml .Path}}
{{- if .Body}}
    body: {{yaml .Body}}
{{- end}}
{{- if .KeyName}}
    key: {in: {{.KeyIn}}, name: {{yaml .KeyName}}}
{{- else if .Header}}
    key: {header: {{yaml .Header}}}
{{- else}}
    key: {in: none}   # the document names no key
{{- end}}
{{- end}}
{{- else}}
request:
  method: {{.Method}}
  path: {{yaml .Path}}
{{- if .Body}}
  body: {{yaml .Body}}   # {{"{{unique}}, {{number:1-9}} and {{choice:a|b}} are generated for each key"}}
{{- end}}
# other_body: ''    # a different request; it is sent under a used key
# refused_body: ''  # a request that the service refuses with 4xx
{{- if .KeyName}}
key: {in: {{.KeyIn}}, name: {{yaml .KeyName}}}
{{- else if ne .Header "Idempotency-Key"}}
key: {header: {{yaml .Header}}}
{{- end}}
{{- end}}
{{- if .Auth}}
auth: {{yaml .Auth}}   # headers of a user that exists
{{- else}}
# auth: {Authorization: Bearer TOKEN}
{{- end}}
{{- if not .Endpoints}}
contract:
  profile: {{.Profile}}   # adr0138, ietf or stripe, see idemstorm help profiles
{{- if .Marker}}
  replay: {does: replays, marker: {{yaml .Marker}}}
{{- end}}
{{- end}}
{{- if not (or .URL .Executions .Listing)}}
# Idemstorm captures what requests change. For data that it cannot capture, see idemstorm help effects.
{{- else}}
evidence:   # one row, object or line for each execution
{{- if .Executions}}
  executions: {{yaml .Executions}}
{{- else if .Listing}}
  http: {path: {{yaml .Listing}}, key: idempotency_key}   # a JSON array
{{- else}}
  # Complete one of these; without it nothing can be judged.
  # executions: SELECT id, idempotency_key AS key FROM orders{{if .URL}}   # needs database.url{{end}}
  # http: {path: /internal/orders, key: idempotency_key}        # a JSON array
  # file: {path: service.log, pattern: 'charged (?P<key>\S+)'}  # lines of a log
{{- end}}
{{- end}}
