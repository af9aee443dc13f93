# The verdict of idemstorm test for each line of services.yaml, with the checks that failed.
# make mistakes compares it, and make mistakes RENEW=1 writes it.
