"""URL patterns for the Order page."""

from django.urls import path

from planner.web.order import delivery, new_dates, order

urlpatterns = [
    path("documents/order/", order.page, name="plan-order"),
    path("documents/order.xlsx", order.download, name="plan-order-workbook"),
    path("documents/order/delivery/", delivery.save, name="plan-order-delivery"),
    path("documents/order/dates/", new_dates.publish_dates, name="plan-order-dates"),
    path("documents/order/dates/pdf/", new_dates.download_dates, name="plan-order-dates-pdf"),
]
