"""Mails with DMARC aggregate reports (RFC 7489 §7.2) and TLS reports (RFC 8460 §5.3), in the packings that reporters use."""

import gzip
import io
import json
import time
import zipfile

from console.console_case import letter

RECORD = """<record><row><source_ip>{ip}</source_ip><count>{count}</count><policy_evaluated><disposition>{disposition}</disposition>
<dkim>{result}</dkim><spf>{result}</spf></policy_evaluated></row><identifiers><header_from>{domain}</header_from></identifiers>
<auth_results><spf><domain>{signer}</domain><result>{spf}</result></spf></auth_results></record>"""
FEEDBACK = """<?xml version="1.0" encoding="UTF-8" ?>
<feedback><report_metadata><org_name>big.test</org_name><report_id>{id}</report_id>
<date_range><begin>{begin}</begin><end>{end}</end></date_range></report_metadata>
<policy_published><domain>{domain}</domain><p>quarantine</p></policy_published>{records}</feedback>"""


def zipped(content):
    archive = io.BytesIO()
    with zipfile.ZipFile(archive, "w", zipfile.ZIP_DEFLATED) as writer:
        writer.writestr("report.xml", content)
    return archive.getvalue()


def report_mail(domain, content, subtype):
    mail = letter(f"Report Domain: {domain} Submitter: big.test", "reports@partner.test", f"postmaster@{domain}")
    mail.add_attachment(content, "application", subtype, filename="report")
    return mail


def dmarc_mail(domain, report_id, sources, packing="zip", days_ago=1):
    """A source is an address, its number of mails, and the domain for which it passes SPF, which may be empty."""
    records = "".join(RECORD.format(ip=ip, count=count, domain=domain, signer=signer or domain, spf="pass" if signer else "fail",
                                    result="pass" if signer == domain else "fail", disposition="none" if signer == domain else "quarantine")
                      for ip, count, signer in sources)
    end = int(time.time()) - days_ago * 86400
    xml = FEEDBACK.format(id=report_id, begin=end - 86400, end=end, domain=domain, records=records).encode()
    return report_mail(domain, {"zip": zipped, "gzip": gzip.compress, "xml": bytes}[packing](xml), packing)


def tls_mail(domain, succeeded, expired):
    day = time.strftime("%Y-%m-%d", time.gmtime(time.time() - 86400))
    failure = {"result-type": "certificate-expired", "receiving-mx-hostname": f"mx.{domain}", "failed-session-count": expired}
    policy = {"policy": {"policy-type": "sts", "policy-domain": domain}, "failure-details": [failure],
              "summary": {"total-successful-session-count": succeeded, "total-failure-session-count": expired}}
    report = {"organization-name": "big.test", "report-id": "1", "policies": [policy],
              "date-range": {"start-datetime": f"{day}T00:00:00Z", "end-datetime": f"{day}T23:59:59Z"}}
    return report_mail(domain, gzip.compress(json.dumps(report).encode()), "tlsrpt+gzip")
