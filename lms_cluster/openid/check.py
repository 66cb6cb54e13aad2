"""What `lmsctl check` finds out about the provider, without a user."""

import asyncio
import secrets
from http import HTTPStatus

from lms_cluster.config import ConfigError, SignInConfig
from lms_cluster.openid.attempt import Attempt, ProviderError
from lms_cluster.openid.provider import Provider, Refused

CHECK_SECONDS = 5.0


async def provider_problems(config: SignInConfig, *, tests_secret: bool = True) -> list[str]:
    try:
        secret = config.read_secret() if tests_secret else ""
    except ConfigError as error:
        return [str(error)]
    provider = Provider(config, secret)
    try:
        async with asyncio.timeout(CHECK_SECONDS):
            await provider.metadata()
            return await _client_problems(provider) if secret else []
    except ProviderError as error:
        return [str(error)]
    except TimeoutError:
        return [f"{config.issuer} does not answer within {CHECK_SECONDS:g} seconds"]
    finally:
        await provider.close()


async def _client_problems(provider: Provider) -> list[str]:
    """Sends a code that does not exist. A provider authenticates the client before it looks at the code."""
    try:
        await provider.exchange(secrets.token_urlsafe(24), Attempt(secrets.token_hex(32)))
    except Refused as refused:
        if refused.is_about_client:
            return ["the provider refuses client_id or the client secret"]
        if refused.status not in (HTTPStatus.BAD_REQUEST, HTTPStatus.FORBIDDEN):
            raise
    return []
