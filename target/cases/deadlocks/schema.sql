CREATE TABLE leases (id int PRIMARY KEY, state varchar(16) NOT NULL);
CREATE TABLE returned_deposits (id int AUTO_INCREMENT PRIMARY KEY, lease int NOT NULL, cents int NOT NULL);
INSERT INTO leases VALUES (3, 'running');
