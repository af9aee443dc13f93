import dj_database_url

SECRET_KEY = "only for tests"
ALLOWED_HOSTS = ["127.0.0.1", "localhost"]
INSTALLED_APPS = ["payments"]
MIDDLEWARE = ["django.middleware.common.CommonMiddleware"]
ROOT_URLCONF = "project.urls"
DATABASES = {"default": dj_database_url.config(conn_max_age=60)}  # reads DATABASE_URL
DEFAULT_AUTO_FIELD = "django.db.models.BigAutoField"
USE_TZ = True
