INSERT INTO executions (key) VALUES (current_setting('application_name'))
